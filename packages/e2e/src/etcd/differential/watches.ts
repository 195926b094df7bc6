// The watch stream of one scenario. etcd and Conclave may split events into responses differently, so they are joined.
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Etcd3, type IDuplexStream, type IWatchCreateRequest, type IWatchRequest, type IWatchResponse } from 'etcd3';

interface Watch {
  readonly request: IWatchCreateRequest;
  /** The events that `drain` has not returned yet, and the response that ended the watch. */
  readonly received: object[];
  /** The revision of its last event. */
  revision: number;
  ending: IWatchResponse | null;
}

export class WatchRecorder implements Disposable {
  /** `etcd3` closes its channel after a canceled stream, so the stream has a client of its own. */
  readonly #client: Etcd3;
  readonly #stream: Promise<IDuplexStream<IWatchRequest, IWatchResponse>>;
  readonly #watches = new Map<string, Watch>();
  #onCreated: (response: IWatchResponse) => void = () => {};

  constructor(url: string) {
    this.#client = new Etcd3({ hosts: url });
    this.#stream = this.#client.watchClient.watch().then((stream) => {
      stream.on('error', () => {});
      return stream.on('data', (response) => this.#receive(response));
    });
  }

  #receive(response: IWatchResponse): void {
    if (response.created) return this.#onCreated(response);
    const watch = this.#watches.get(response.watch_id)!;
    watch.received.push(...response.events);
    watch.revision = Number(response.events.at(-1)?.kv.mod_revision ?? watch.revision);
    if (!response.canceled) return;
    watch.received.push(response);
    watch.ending = response;
  }

  async create(request: IWatchCreateRequest): Promise<IWatchResponse> {
    (await this.#stream).write({ create_request: request });
    return new Promise((resolve) => {
      this.#onCreated = (response) => {
        if (!response.canceled)
          this.#watches.set(response.watch_id, { request, received: [], revision: 0, ending: null });
        resolve(response);
      };
    });
  }

  /** Does nothing unless the watch is open, because there would be no response to wait for. */
  async cancel(watch_id: number): Promise<object> {
    const watch = this.#watches.get(`${watch_id}`);
    if (watch?.ending !== null) return {};
    (await this.#stream).write({ cancel_request: { watch_id } });
    return waitFor(
      () => watch.ending,
      waitTimeoutMs,
      () => `watch ${watch_id} is still open`,
    );
  }

  /**
   * Returns what each watch has received since the last call. etcd 3.4 reports progress too early, so this puts and
   * deletes a key of each watch instead, and waits for those events.
   */
  async drain(): Promise<object> {
    const { kv } = this.#client;
    const watches = [...this.#watches.values()];
    const names = new Set(watches.map(({ request }) => (request.key?.[0] ? request.key.toString('latin1') : 'a')));
    const keys = [...names.add('a')].map((name) => ({ key: Buffer.from(name, 'latin1') }));
    const { header } = await kv.txn({ success: keys.map((request_put) => ({ request_put })) });
    await kv.txn({ success: keys.map((request_delete_range) => ({ request_delete_range })) });
    const isBehind = (watch: Watch): boolean => isMissingEvents(watch, Number(header.revision));
    await waitFor(
      () => !watches.some(isBehind),
      waitTimeoutMs,
      () => JSON.stringify(watches.filter(isBehind)),
    );
    return Object.fromEntries([...this.#watches].map(([id, { received }]) => [id, received.splice(0)]));
  }

  [Symbol.dispose](): void {
    void this.#stream.then((stream) => {
      stream.cancel();
      this.#client.close();
    });
  }
}

/** The watch's key was put at `putRevision`, and deleted at the next one. */
function isMissingEvents({ ending, request, revision }: Watch, putRevision: number): boolean {
  const filters = (request.filters ?? []) as string[];
  const last = filters.includes('Nodelete') ? putRevision : putRevision + 1;
  return ending === null && filters.length < 2 && Number(request.start_revision ?? 0) <= last && revision < last;
}
