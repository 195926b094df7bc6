// A real kube-apiserver on loopback, with one user who may do everything. It has no controllers or nodes.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Child } from './child.ts';
import { stablePorts } from './stable-ports.ts';
import { temporaryDirectory } from './temporary-directory.ts';
import { waitFor } from './wait-for.ts';

const startTimeoutMs = 120_000;
const pollMs = 250;

export interface KubeApiserverOptions {
  /** URLs of the store, which speaks the etcd v3 protocol. */
  readonly storeEndpoints: readonly string[];
  /** Further flags, such as `--etcd-cafile=…`. */
  readonly flags?: readonly string[];
  /** See `ChildOptions`. */
  readonly detached?: boolean;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: string;
}

export interface KubeApiserver extends AsyncDisposable {
  /** Path of a file for `$KUBECONFIG`. */
  readonly kubeconfig: string;
  /** Sends `body` as JSON. PATCH sends a JSON merge patch. */
  request(method: string, path: string, body?: object): Promise<ApiResponse>;
  /** Resolves when the body of a response begins. Rejects unless the status is 200. */
  stream(path: string): Promise<Readable>;
}

/** Resolves once the server is ready. Guard the test with `requires('kube-apiserver')`. */
export async function startKubeApiserver(options: KubeApiserverOptions): Promise<KubeApiserver> {
  const { detached = true, flags = [], storeEndpoints } = options;
  const [port = 0] = await stablePorts(1);
  const url = `https://127.0.0.1:${port}`;
  const token = randomUUID();
  const directory = temporaryDirectory();
  const write = (name: string, content: string | Buffer): string => {
    writeFileSync(join(directory.path, name), content);
    return join(directory.path, name);
  };
  // The server creates this certificate when it starts.
  const certificate = join(directory.path, 'apiserver.crt');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const signingKey = write('service-accounts.key', privateKey.export({ type: 'sec1', format: 'pem' }));
  const defaults = [
    `--etcd-servers=${storeEndpoints.join(',')}`,
    '--bind-address=127.0.0.1',
    `--secure-port=${port}`,
    `--cert-dir=${directory.path}`,
    `--token-auth-file=${write('tokens.csv', `${token},admin,admin,system:masters\n`)}`,
    `--service-account-issuer=${url}`,
    `--service-account-key-file=${signingKey}`,
    `--service-account-signing-key-file=${signingKey}`,
    '--service-cluster-ip-range=10.96.0.0/24',
    // The endpoints of the Service `kubernetes` cannot be a loopback address.
    '--advertise-address=127.0.0.1',
    '--endpoint-reconciler-type=none',
  ];
  // Collecting garbage less often saves CPU time.
  const child = new Child([...defaults, ...flags], { program: 'kube-apiserver', env: { GOGC: '300' }, detached });
  const send = async (method: string, path: string, body?: object): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
      const headers = { authorization: `Bearer ${token}`, 'content-type': type };
      request(url + path, { method, headers, ca: readFileSync(certificate) }, resolve)
        .once('error', reject)
        .end(JSON.stringify(body));
    });
  const server: KubeApiserver = {
    kubeconfig: write('kubeconfig', kubeconfig(url, certificate, token)),
    async request(method, path, body) {
      const response = await send(method, path, body);
      return { status: response.statusCode ?? 0, body: await text(response) };
    },
    async stream(path) {
      const response = await send('GET', path);
      if (response.statusCode !== 200) throw new Error(`GET ${path}: ${await text(response)}`);
      return response;
    },
    async [Symbol.asyncDispose]() {
      await child[Symbol.asyncDispose]();
      directory[Symbol.dispose]();
    },
  };
  const isReady = async (): Promise<boolean> => {
    if (child.end !== undefined) throw new Error(`kube-apiserver exited:\n${child.output()}`);
    return (await server.request('GET', '/readyz').catch(() => null))?.status === 200;
  };
  try {
    await waitFor(isReady, startTimeoutMs, () => child.output(), pollMs);
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}

function kubeconfig(url: string, certificate: string, token: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster: { server: url, 'certificate-authority': certificate } }],
    users: [{ name: 'admin', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    'current-context': 'test',
  });
}
