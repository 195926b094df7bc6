// A Kubernetes cluster with one node. All of its components are the real programs, as plain processes in a sandbox.
// Nothing enforces network policies, and the volumes are folders.
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import type { Facility } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { hostAddress, Sandbox, sandboxFacilities } from './sandbox.ts';

/** For `requires()`. */
export const kubernetesFacilities: readonly Facility[] = [
  ...sandboxFacilities,
  'containerd',
  'coredns',
  'etcd',
  'helm',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-proxy',
  'kube-scheduler',
  'kubectl',
  'kubelet',
  'openssl',
];

const configuration = join(import.meta.dirname, 'kubernetes');
const startTimeoutMs = 300_000;
const pollMs = 500;

/** `kubectl` and `helm` reach the cluster from every command in its sandbox, which also resolves names like a pod. */
export class KubernetesCluster implements AsyncDisposable {
  readonly sandbox: Sandbox;
  readonly #components = new Map<string, Child>();
  #publishedHosts = 0;

  private constructor(sandbox: Sandbox) {
    this.sandbox = sandbox;
  }

  /** Resolves once pods can run. */
  static async start(): Promise<KubernetesCluster> {
    const cluster = new KubernetesCluster(await Sandbox.start());
    try {
      await cluster.#boot();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Gives the node the only image in a Docker archive, under each of the names. */
  async loadImage(archive: string, ...names: readonly string[]): Promise<void> {
    await this.sandbox.run(`
      source=$(ctr -n k8s.io images import ${archive} | awk '{ print $2; exit }')
      ctr -n k8s.io images tag "$source" ${names.join(' ')}`);
  }

  /** Lets pods and the sandbox reach a port of the host's 127.0.0.1 as port 443 of `host`. */
  async publish(host: string, port: number): Promise<void> {
    const address = `198.51.100.${++this.#publishedHosts}`;
    await this.sandbox.run(`
      for chain in PREROUTING OUTPUT; do
        iptables --wait -t nat -A $chain -d ${address} -p tcp --dport 443 -j DNAT --to ${hostAddress}:${port}
      done
      echo ${address} ${host} >> /etc/hosts`);
  }

  /** Returns the pods, events and logs of a namespace, to explain a failure. */
  async describe(namespace: string): Promise<string> {
    return this.sandbox.run(`set +e; exec 2>&1
      kubectl -n ${namespace} get pods,pvc --output wide
      kubectl -n ${namespace} get events --sort-by lastTimestamp | tail -n 20
      for pod in $(kubectl -n ${namespace} get pods --output name); do
        kubectl -n ${namespace} logs $pod --tail 25 --prefix
      done
      true`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.sandbox[Symbol.asyncDispose]();
  }

  async #boot(): Promise<void> {
    await this.sandbox.run(`bash ${configuration}/prepare-node.sh`);
    const kubeconfig = `--kubeconfig=${this.sandbox.home}/.kube/config`;
    const [certificate, key] = ['/etc/kubernetes/tls.crt', '/etc/kubernetes/tls.key'];
    this.#start('containerd', `--config=${configuration}/containerd.toml`);
    this.#start('etcd', '--data-dir=/run/etcd');
    this.#start(
      'kube-apiserver',
      '--etcd-servers=http://127.0.0.1:2379',
      '--service-cluster-ip-range=10.96.0.0/24',
      '--kubelet-preferred-address-types=InternalIP',
      '--token-auth-file=/etc/kubernetes/tokens.csv',
      `--admission-control-config-file=${configuration}/admission.yaml`,
      `--tls-cert-file=${certificate}`,
      `--tls-private-key-file=${key}`,
      '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
      `--service-account-key-file=${certificate}`,
      `--service-account-signing-key-file=${key}`,
    );
    await this.#waitUntil('kubectl get --raw /readyz');
    const alone = [kubeconfig, '--leader-elect=false', '--secure-port=0'];
    this.#start('kube-controller-manager', ...alone, `--root-ca-file=${certificate}`);
    this.#start('kube-scheduler', ...alone);
    this.#start('kubelet', kubeconfig, `--config=${configuration}/kubelet.yaml`);
    this.#start(
      'kube-proxy',
      kubeconfig,
      '--cluster-cidr=10.244.0.0/24',
      // With these values, it leaves the kernel's settings alone.
      '--oom-score-adj=0',
      '--conntrack-max-per-core=0',
      '--conntrack-tcp-timeout-established=0',
      '--conntrack-tcp-timeout-close-wait=0',
    );
    this.#start('coredns', `-conf=${configuration}/Corefile`);
    await this.sandbox.run(`
      ctr -n k8s.io images import /run/pause.tar
      kubectl create --filename /run/volumes.yaml`);
    await this.#waitUntil('kubectl wait node/sandbox --for condition=Ready && kubectl get serviceaccount default');
  }

  #start(program: string, ...flags: readonly string[]): void {
    // Collecting garbage less often saves CPU time.
    this.#components.set(program, this.sandbox.spawn([program, ...flags], { env: { GOGC: '300' } }));
  }

  async #waitUntil(script: string): Promise<void> {
    let failure: unknown;
    const succeeds = async (): Promise<boolean> => {
      for (const [program, child] of this.#components) {
        if (child.end !== undefined) throw new Error(`${program} has exited:\n${child.output()}`);
      }
      failure = await this.sandbox.run(script).catch((error: unknown) => error);
      return !(failure instanceof Error);
    };
    const describe = (): string => `${String(failure)}\n${this.#components.get('kubelet')?.output()}`;
    await waitFor(succeeds, startTimeoutMs, describe, pollMs);
  }
}
