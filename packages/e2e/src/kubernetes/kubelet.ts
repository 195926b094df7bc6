// Stands in for the scheduler, the kubelet, storage and DNS, for the pods of one namespace. Unlike a kubelet, it does
// not restart a failed container, update a mounted Secret, or probe a pod again once it is ready.
import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApiserver } from '@conclave/harness/processes/kube-apiserver';
import { programPath } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import type { ContainerRuntime, RunningContainer } from './container-runtime.ts';
import type { Metadata, Pod, Service, Variable, Volume } from './objects.ts';

const pollMs = 500;
/** Pods report that they became ready this much earlier, so that the test need not wait for `minReadySeconds`. */
const backdateMs = 60_000;

interface PodState {
  readonly pod: Pod;
  readonly container: RunningContainer;
  state: 'Starting' | 'Ready' | 'Stopping' | 'Exited';
}

export class Kubelet implements AsyncDisposable {
  readonly #api: KubeApiserver;
  readonly #runtime: ContainerRuntime;
  readonly #namespace: string;
  readonly #directory = temporaryDirectory();
  /** Every pod that was ever started, by UID. */
  readonly #pods = new Map<string, PodState>();
  readonly #loop: Promise<void>;
  #isStopped = false;
  /** A directory for `$PATH`. Its kubectl is the real one, except for `kubectl --namespace NAME exec`. */
  readonly bin: string = this.#directory.path;

  constructor(api: KubeApiserver, runtime: ContainerRuntime, namespace: string) {
    this.#api = api;
    this.#runtime = runtime;
    this.#namespace = namespace;
    // Given a workload, kubectl prefers the pod that has been ready the longest.
    const kubectl = `#!/bin/sh
      [ "$3" = exec ] || exec ${programPath('kubectl')} "$@"
      shift 3
      if [ $1 = -i ]; then shift; else exec </dev/null; fi
      script=$(ls -tr ${this.#directory.path}/exec/$1/* | head -n 1)
      shift 2
      exec sh "$script" "$@"`;
    writeFileSync(join(this.bin, 'kubectl'), kubectl, { mode: 0o755 });
    this.#loop = this.#run();
  }

  /** Returns the containers that have run under a pod's name, oldest first. */
  containers(name: string): RunningContainer[] {
    return [...this.#pods.values()].filter(({ pod }) => pod.metadata.name === name).map(({ container }) => container);
  }

  /** Returns the latest output under each pod's name. */
  logs(): string {
    const latest = new Map([...this.#pods.values()].map((known) => [known.pod.metadata.name, known]));
    return [...latest.values()]
      .map(({ container, pod, state }) => `${pod.metadata.name} (${state}):\n${container.process.output()}`)
      .join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#loop;
    await Promise.all([...this.#pods.values()].map(async ({ container }) => container.process.kill()));
    this.#directory[Symbol.dispose]();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      for (const pod of await this.#list<Pod>('pods')) await this.#sync(pod);
      await sleep(pollMs);
    }
  }

  async #sync(pod: Pod): Promise<void> {
    const { deletionTimestamp, name, uid } = pod.metadata;
    const known = this.#pods.get(uid);
    if (known === undefined || known.state === 'Exited') {
      if (deletionTimestamp !== undefined) await this.#send('DELETE', `pods/${name}?gracePeriodSeconds=0`);
      else if (known === undefined) await this.#start(pod);
    } else if (known.container.process.end !== undefined) {
      await this.#report(known, 'Exited');
    } else if (deletionTimestamp !== undefined && known.state !== 'Stopping') {
      await this.#report(known, 'Stopping');
      known.container.process.signal('SIGTERM');
    } else if (known.state === 'Starting' && (await this.#passesProbes(known))) {
      await this.#report(known, 'Ready');
    }
  }

  async #start(pod: Pod): Promise<void> {
    const { metadata, spec } = pod;
    const [{ command, env: variables, volumeMounts }] = spec.containers;
    const mounts: Record<string, string> = {};
    for (const volume of spec.volumes) {
      const source = await this.#prepare(pod, volume);
      // Like the scheduler's, this update makes the StatefulSet controller create a claim that is missing.
      if (source === null) return this.#patchStatus(pod, { message: `no volume ${volume.name} at ${Date.now()}` });
      for (const { mountPath, name } of volumeMounts) if (name === volume.name) mounts[mountPath] = source;
    }
    const env: Record<string, string> = {};
    for (const variable of variables) {
      const value = await this.#resolve(pod, variable, env);
      if (value !== undefined) env[variable.name] = value;
    }
    const binding = { metadata: { name: metadata.name, uid: metadata.uid }, target: { name: 'node' } };
    if (!(await this.#send('POST', `pods/${metadata.name}/binding`, binding))) return;
    const { runAsGroup: group, runAsUser: user } = spec.securityContext;
    const container = await this.#runtime.run({ command, env, user, group, mounts });
    const known: PodState = { pod, container, state: 'Starting' };
    this.#pods.set(metadata.uid, known);
    await this.#report(known, 'Starting');
  }

  /** Returns the volume's directory, or `null` if the pod must wait. The directory belongs to root and `fsGroup`. */
  async #prepare({ metadata, spec }: Pod, { name, persistentVolumeClaim, secret }: Volume): Promise<string | null> {
    let id = `${metadata.uid}-${name}`;
    if (persistentVolumeClaim !== undefined) {
      const claim = await this.#get<{ metadata: Metadata }>(
        `persistentvolumeclaims/${persistentVolumeClaim.claimName}`,
      );
      if (claim === null || claim.metadata.deletionTimestamp !== undefined) return null;
      id = claim.metadata.uid;
    }
    const path = join(this.#directory.path, id);
    mkdirSync(path, { recursive: true });
    chownSync(path, 0, spec.securityContext.fsGroup);
    chmodSync(path, secret === undefined ? 0o2775 : 0o2755);
    if (secret === undefined) return path;
    const data = await this.readSecret(secret.secretName);
    if (data === null) return secret.optional === true ? path : null;
    for (const { key, path: file } of secret.items ?? Object.keys(data).map((one) => ({ key: one, path: one }))) {
      writeFileSync(join(path, file), data[key] ?? assert.fail(`${key} is missing`), { mode: secret.defaultMode });
    }
    return path;
  }

  async #resolve(pod: Pod, variable: Variable, earlier: Readonly<Record<string, string>>): Promise<string | undefined> {
    const { fieldRef, secretKeyRef } = variable.valueFrom ?? {};
    if (fieldRef?.fieldPath === 'metadata.name') return pod.metadata.name;
    if (secretKeyRef?.optional === true) return (await this.readSecret(secretKeyRef.name))?.[secretKeyRef.key];
    const value = variable.value ?? assert.fail(`cannot resolve ${JSON.stringify(variable)}`);
    return value.replaceAll(/\$\((\w+)\)/g, (reference, name: string) => earlier[name] ?? reference);
  }

  /** Returns the decoded data of a Secret, or `null` if it does not exist. */
  async readSecret(name: string): Promise<Readonly<Record<string, string>> | null> {
    const secret = await this.#get<{ data: Readonly<Record<string, string>> }>(`secrets/${name}`);
    return secret && Object.fromEntries(Object.entries(secret.data).map(([key, value]) => [key, atob(value)]));
  }

  async #passesProbes({ container, pod }: PodState): Promise<boolean> {
    const [{ livenessProbe, ports = [], readinessProbe, startupProbe }] = pod.spec.containers;
    for (const probe of [readinessProbe, startupProbe, livenessProbe]) {
      if (probe === undefined) continue;
      const { path, port, scheme } = probe.httpGet;
      const url = `${scheme}://${container.address}:${ports.find(({ name }) => name === port)?.containerPort}${path}`;
      if ((await this.#runtime.curl('--insecure', url).catch(() => null)) === null) return false;
    }
    return true;
  }

  /** Publishes a pod's state to `kubectl exec`, DNS and the API server. */
  async #report(known: PodState, state: PodState['state']): Promise<void> {
    known.state = state;
    const { container, pod } = known;
    const owners = (pod.metadata.ownerReferences ?? []).map(({ kind, name }) => `${kind.toLowerCase()}/${name}`);
    for (const target of [pod.metadata.name, ...owners]) {
      const folder = join(this.#directory.path, 'exec', target);
      mkdirSync(folder, { recursive: true });
      if (state === 'Ready') writeFileSync(join(folder, pod.metadata.uid), container.execScript);
      else rmSync(join(folder, pod.metadata.uid), { force: true });
    }
    this.#runtime.setHosts((await this.#list<Service>('services')).flatMap((service) => this.#hostsOf(service)));
    const outcome = container.process.end?.code === 0 ? 'Succeeded' : 'Failed';
    const lastTransitionTime = new Date(Date.now() - backdateMs).toISOString();
    await this.#patchStatus(pod, {
      phase: state === 'Exited' && pod.spec.restartPolicy === 'Never' ? outcome : 'Running',
      conditions: [{ type: 'Ready', status: state === 'Ready' ? 'True' : 'False', lastTransitionTime }],
    });
  }

  #hostsOf({ metadata, spec: { publishNotReadyAddresses, selector } }: Service): string[] {
    const host = `${metadata.name}.${this.#namespace}.svc`;
    return [...this.#pods.values()]
      .filter(({ state }) => (publishNotReadyAddresses === true ? state !== 'Exited' : state === 'Ready'))
      .filter(({ pod }) => Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value))
      .map(({ container, pod: { spec } }) =>
        [container.address, host, ...(spec.subdomain === metadata.name ? [`${spec.hostname}.${host}`] : [])].join(' '),
      );
  }

  async #patchStatus({ metadata: { name, uid } }: Pod, status: object): Promise<void> {
    await this.#send('PATCH', `pods/${name}/status`, { metadata: { uid }, status });
  }

  async #list<T>(resource: string): Promise<readonly T[]> {
    return (await this.#get<{ items: readonly T[] }>(resource))?.items ?? [];
  }

  async #get<T>(path: string): Promise<T | null> {
    const { body, status } = await this.#api.request('GET', `/api/v1/namespaces/${this.#namespace}/${path}`);
    assert.ok(status === 200 || status === 404, body);
    return status === 200 ? (JSON.parse(body) as T) : null;
  }

  /** Returns false if the server refused, which it does if the pod was deleted in the meantime. */
  async #send(method: string, path: string, body?: object): Promise<boolean> {
    return (await this.#api.request(method, `/api/v1/namespaces/${this.#namespace}/${path}`, body)).status < 300;
  }
}
