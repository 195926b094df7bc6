import { join } from 'node:path';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { startMember } from '@conclave/server';

/** A cluster of one member, in the test's own process. */
export interface SingleMember extends AsyncDisposable {
  readonly origin: string;
  /** Waits until the member has elected itself. */
  ready(): Promise<void>;
}

export async function startSingleMember(options: { readonly etcd?: boolean } = {}): Promise<SingleMember> {
  const directory = temporaryDirectory();
  const url = 'ws://127.0.0.1:1';
  const member = await startMember({
    directory: join(directory.path, '1'),
    id: 1,
    cluster: 'http',
    members: [{ id: 1, clientUrl: url, peerUrl: url }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
    ...options,
  });
  const origin = `http://127.0.0.1:${member.clientPort}`;
  return {
    origin,
    async ready() {
      const isReady = async (): Promise<boolean> => (await fetch(`${origin}/readyz`)).ok;
      await waitFor(isReady, waitTimeoutMs, () => 'the member is not ready');
    },
    async [Symbol.asyncDispose]() {
      await member.stop();
      directory[Symbol.dispose]();
    },
  };
}
