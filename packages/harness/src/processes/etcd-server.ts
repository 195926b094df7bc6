// A temporary etcd with one member.
import { Child } from './child.ts';
import { stablePorts } from './stable-ports.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const startTimeoutMs = 30_000;

export interface EtcdServer extends AsyncDisposable {
  readonly url: string;
}

export interface EtcdOptions {
  /** Further flags. With `--cert-file=…`, etcd serves its clients over TLS. */
  readonly flags?: readonly string[];
}

/** Resolves once etcd serves clients. Guard the test with `requires('etcd')`. */
export async function startEtcd({ flags = [] }: EtcdOptions = {}): Promise<EtcdServer> {
  const [clientPort, peerPort] = await stablePorts(2);
  const scheme = flags.some((flag) => flag.startsWith('--cert-file=')) ? 'https' : 'http';
  const [url, peerUrl] = [`${scheme}://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`];
  const directory = temporaryDirectory();
  const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`];
  const child = new Child([`--data-dir=${directory.path}`, ...urls, ...flags], { program: 'etcd' });
  const stop = async (): Promise<void> => {
    await child[Symbol.asyncDispose]();
    directory[Symbol.dispose]();
  };
  try {
    await child.line(/ready to serve client requests/, startTimeoutMs);
    return { url, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
