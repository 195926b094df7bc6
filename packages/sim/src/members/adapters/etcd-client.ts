import { fromEtcdLease } from '@conclave/etcd/src/calls/lease-id.ts';
import type { KeyValue, ResponseHeader } from '@conclave/etcd/src/schema/messages.ts';
import { DirectTransport } from '@conclave/etcd/testing/direct-transport.ts';
import type { Outcome } from '@conclave/protocol';
import type { Item } from '../../history/key-history.ts';
import type { Attempt } from '../calls.ts';
import type { Call, WatchRecord } from '../observer.ts';
import { textOf } from '../oracle.ts';
import { AdapterClient, type Exchange, keyPrefix, maxExchangeMs } from './adapter-client.ts';
import { TimedClaim } from './timed-claim.ts';

/** The fields of all responses. Each has only some of them. */
interface Response extends Readonly<Record<'ID' | 'TTL' | 'deleted' | 'compact_revision', number>> {
  /** The time on the client's clock at which the member sent the response. */
  readonly sentMs: number;
  readonly header: ResponseHeader;
  readonly key: Uint8Array;
  readonly kvs: readonly Required<KeyValue>[];
  readonly created: boolean;
  readonly canceled: boolean;
  readonly succeeded: boolean;
  readonly responses: readonly Readonly<Record<'response_range' | 'response_txn', Response>>[];
  readonly events: readonly (Readonly<Record<'kv', Required<KeyValue>>> & { type: number; prev_kv: KeyValue | null })[];
}

const allKeys = { key: Buffer.from(keyPrefix), range_end: Buffer.of(keyPrefix.charCodeAt(0) + 1) };
const unknownOutcome = /request timed out|deadline exceeded/;
const refusal = /no leader|server stopped|too many requests|(?:key|lease) not found|session is expired|space exceeded/;
/** The values of `Compare.target` and `Event.type`. */
const [compareMod, eventDelete] = [2, 1];
/** clientv3 sends the keepalives that are due, and reopens a broken stream, at this interval. */
const keepaliveTickMs = 500;
/** All clients take the same lock, so that its queue is long. */
const lockName = Buffer.from('e\0 %');

/** A client of the etcd API. It counts time like Go's clientv3, and takes each lock with a new lease. */
export class EtcdClient extends AdapterClient {
  readonly #transport = new DirectTransport(this.name, (bug) => this.failUnexpectedly(bug));

  async perform({ action, consistency, value }: Call): Promise<Attempt> {
    const key = Buffer.from('key' in action ? action.key : '');
    if (action.type === 'get' || action.type === 'list') {
      const range = action.type === 'get' ? { key } : allKeys;
      const read = await this.#call('Range', { ...range, serializable: consistency === 'local' });
      return typeof read === 'string' ? read : { revision: read.header.revision, wrote: false, items: itemsOf(read) };
    }
    const put = { key, value: Buffer.from(value ?? ''), ignore_lease: this.random.chance(0.1) };
    if (action.type === 'swap') return this.#swap(put, action.ifRevision);
    const written = await (action.type === 'put' ? this.#call('Put', put) : this.#call('DeleteRange', { key }));
    if (typeof written === 'string') return written;
    const wrote = written.deleted !== 0;
    return { revision: written.header.revision, wrote, items: wrote ? null : [] };
  }

  /** The adapter passes a flat transaction on, and runs a nested one optimistically. */
  async #swap(put: { readonly key: Uint8Array }, ifRevision: number): Promise<Attempt> {
    const { key } = put;
    const compare = [{ key, target: compareMod, mod_revision: ifRevision }];
    const txn = { compare, success: [{ request_put: put }], failure: [{ request_range: { key } }] };
    const isNested = this.random.chance(0.5);
    const outer = await this.#call('Txn', isNested ? { success: [{ request_txn: txn }] } : txn);
    if (typeof outer === 'string') return outer;
    const { responses, succeeded } = isNested ? outer.responses[0]!.response_txn : outer;
    const items = succeeded ? null : itemsOf(responses[0]!.response_range);
    return { revision: outer.header.revision, wrote: succeeded, items };
  }

  async hold(use: () => Promise<void>): Promise<void> {
    const { client, random, world } = this;
    const granted = await this.#call('LeaseGrant', { TTL: Math.floor(client.ttlMs / 1_000) });
    if (typeof granted === 'string') return;
    const { ID } = granted;
    const claim = new TimedClaim(client, fromEtcdLease({ clusterId: world.clusterId, incarnation: 1 }, ID) ?? 0, null);
    this.#trust(claim, granted);
    client.process.spawn(async () => this.#keepAlive(ID, claim));
    const locked = await this.#call('Lock', { name: lockName, lease: ID });
    if (typeof locked !== 'string') {
      const read = await this.#call('Range', { key: locked.key });
      const fence = typeof read === 'string' ? undefined : read.kvs[0]?.create_revision;
      const hold = { name: this.name, isTrusted: () => claim.remainingMs() > 0 };
      if (fence !== undefined && hold.isTrusted()) {
        for (const observer of world.observers) observer.onEtcdHold?.({ ...hold, fence });
        await use();
      }
      claim.end();
      if (random.chance(0.7)) await this.#call('Unlock', { key: locked.key });
    }
    claim.end();
    await this.#call('LeaseRevoke', { ID });
  }

  /**
   * clientv3 counts a TTL from the moment that it reads the response. No server can cover that, so the cluster must
   * honor only what is left after the delay of the response and the drift of the clocks (docs/reference/guarantees.md).
   */
  #trust(claim: TimedClaim, { sentMs, TTL }: Response): void {
    claim.untilMs = sentMs + 0.99 * TTL * 1_000;
  }

  async #keepAlive(ID: number, claim: TimedClaim): Promise<void> {
    let [dueMs, deadlineMs] = [0, this.nowMs + this.client.ttlMs];
    const onResponse = (response: Response): void => {
      this.count('Renewals');
      this.#trust(claim, response);
      dueMs = this.nowMs + (response.TTL * 1_000) / 3;
      deadlineMs = this.nowMs + response.TTL * 1_000;
    };
    let stream: Exchange<object> | null = null;
    while (!claim.signal.aborted && this.nowMs < deadlineMs) {
      if (stream === null) {
        stream = this.#start('LeaseKeepAlive', 2 * maxExchangeMs, onResponse);
        void stream.ended.then(() => (stream = null));
      }
      if (this.nowMs > dueMs) stream.send({ ID });
      await this.client.process.sleep(keepaliveTickMs);
    }
    claim.end();
    stream?.close();
  }

  async watch(record: WatchRecord): Promise<void> {
    const { watches } = this.world;
    let isCompacted = false;
    const stream = this.#start('Watch', this.random.between(0, maxExchangeMs), (response) => {
      const { canceled, compact_revision, created, events, header } = response;
      isCompacted = compact_revision > 0;
      if (canceled) return stream.close();
      if (events.length === 0 && !created) watches.onWatchProgress(record, header.revision);
      for (const revision of new Set(events.map(({ kv }) => kv.mod_revision))) {
        const changes = events
          .filter(({ kv }) => kv.mod_revision === revision)
          .map(({ kv, prev_kv, type }) => ({
            key: textOf(kv.key),
            value: type === eventDelete ? null : textOf(kv.value),
            previous: prev_kv?.value === undefined ? null : textOf(prev_kv.value),
          }));
        this.count('Events');
        watches.onWatchEvents(record, revision, changes);
      }
      if (this.random.chance(0.2)) stream.send({ progress_request: {} });
    });
    stream.send({ create_request: { ...allKeys, start_revision: record.next, prev_kv: true } });
    await stream.ended;
    const listed = isCompacted ? await this.#call('Range', allKeys) : 'not-applied';
    if (typeof listed !== 'string') watches.onWatchSnapshot(record, listed.header.revision, itemsOf(listed));
  }

  /** Sends a request once, with a deadline. */
  async #call(name: string, request: object): Promise<Response | Outcome> {
    let result: Response | Outcome = 'unknown';
    const timeoutMs = this.random.between(0, maxExchangeMs);
    const call = this.#start(
      name,
      timeoutMs,
      (response) => (result = response),
      () => (result = 'not-applied'),
    );
    call.send(request);
    await call.ended;
    return result;
  }

  #start(
    name: string,
    timeoutMs: number,
    onResponse: (response: Response) => void,
    onRefusal?: () => void,
  ): Exchange<object> {
    const options = { timeoutMs, requiresLeader: this.random.chance(0.5) };
    return this.open<object, object | string>(
      timeoutMs,
      (member, replies) => this.#transport.start(member, name, options, replies),
      (reply, sentMs) => {
        if (typeof reply !== 'string') onResponse(Object.assign(reply as Response, { sentMs }));
        else if (refusal.test(reply)) onRefusal?.();
        else if (!unknownOutcome.test(reply)) this.failUnexpectedly(`${name}: ${reply}`);
      },
    );
  }
}

function itemsOf({ kvs }: Response): Item[] {
  return kvs.map(({ key, mod_revision, value }) => ({
    key: textOf(key),
    revision: mod_revision,
    value: textOf(value),
  }));
}
