// SeaweedFS as an S3 store that checks signatures, behind a proxy that can inject faults.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';

export const credentials = { accessKey: 'backups', secretKey: 'secret-of-the-bucket' };

/** Handles a request in place of the store, or calls `forward`. */
export type Fault = (request: IncomingMessage, response: ServerResponse, forward: () => void) => unknown;

export interface ObjectStore extends AsyncDisposable {
  /** Environment that points the command line at the store. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Passes all requests to `fault` until the result is disposed. */
  inject(fault: Fault): Disposable;
  /** Accesses an object by its `s3://` URL through the filer, which involves neither S3 nor the code under test. */
  fetch(url: string, init?: RequestInit): Promise<Response>;
  /** Returns the sorted URLs in a folder, also through the filer. */
  list(folder: string): Promise<string[]>;
}

/** Starts a store with the empty bucket `acme`. Guard the test with `requires('seaweedfs')`. */
export async function startObjectStore(directory: string): Promise<ObjectStore> {
  const identities = [{ name: 'conclave', credentials: [credentials], actions: ['Read', 'Write', 'List'] }];
  writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities }));
  const ports = await stablePorts(8);
  const portFlags = ['s3', 'filer', 'master', 'volume'].flatMap((name, i) => [
    `-${name}.port=${ports[i]}`,
    `-${name}.port.grpc=${ports[i + 4]}`,
  ]);
  const flags = [
    '-dir=.',
    '-ip=127.0.0.1',
    '-volume.minFreeSpace=0',
    '-volume.max=20',
    '-master.volumeSizeLimitMB=256',
  ];
  const s3Flags = ['-s3', '-s3.config=s3.json', '-s3.port.iceberg=0', '-s3.localSocket=s3.sock'];
  const weed = new Child(['server', ...flags, ...s3Flags, ...portFlags], { program: 'weed', cwd: directory });

  let fault: Fault | null = null;
  const proxy = createServer((incoming, response) => {
    const forward = (): void => {
      const { headers, method, url: path } = incoming;
      const outgoing = request({ host: '127.0.0.1', port: ports[0], headers, method, path }, (answer) =>
        pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => {}),
      );
      incoming.pipe(outgoing.on('error', () => response.destroy()));
    };
    if (fault === null) forward();
    else fault(incoming, response, forward);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');

  const store: ObjectStore = {
    env: {
      // A host name, because the SDK never puts the bucket in front of an IP address.
      AWS_ENDPOINT_URL: `http://localhost:${(proxy.address() as AddressInfo).port}`,
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: credentials.accessKey,
      AWS_SECRET_ACCESS_KEY: credentials.secretKey,
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_PROFILE: undefined,
      AWS_SESSION_TOKEN: undefined,
      HOME: directory,
    },
    inject(next) {
      fault = next;
      return { [Symbol.dispose]: () => (fault = null) };
    },
    async fetch(url, init) {
      // The first upload waits long for a volume, and the filer then fails every listing on that connection.
      const headers = new Headers(init?.headers);
      headers.set('connection', 'close');
      return fetch(url.replace('s3://', `http://127.0.0.1:${ports[1]}/buckets/`), { ...init, headers });
    },
    async list(folder) {
      const response = await store.fetch(`${folder}/`, { headers: { accept: 'application/json' } });
      if (!response.ok) throw new Error(`listing ${folder} failed with ${response.status}:\n${weed.output()}`);
      const { Entries } = (await response.json()) as { Entries: { FullPath: string }[] };
      return Entries.map(({ FullPath }) => FullPath.replace('/buckets/', 's3://'));
    },
    async [Symbol.asyncDispose]() {
      proxy.close().closeAllConnections();
      await weed[Symbol.asyncDispose]();
    },
  };
  const isReady = async (): Promise<boolean> =>
    (await fetch(`http://127.0.0.1:${ports[0]}/status`)).ok &&
    (await store.fetch('s3://acme/ready', { method: 'PUT', body: 'ready' })).ok;
  try {
    await waitFor(
      async () => isReady().catch(() => false),
      2 * waitTimeoutMs,
      () => weed.output(),
      200,
    );
    return store;
  } catch (error) {
    await store[Symbol.asyncDispose]();
    throw error;
  }
}

export function refuse(response: ServerResponse, status: number, code: string): void {
  response.writeHead(status).end(`<Error><Code>${code}</Code><Message>Injected</Message></Error>`);
}
