// The Lease service. etcd's TTLs are in seconds.
import { setTimeout as sleep } from 'node:timers/promises';
import { isReservedKey, type LeaseId, limits, ProtocolError, wireLimits } from '@conclave/protocol';
import type { Call, Requests, Responses, StreamHandler, UnaryHandler } from '../call.ts';
import { etcdLimits } from '../limits.ts';
import { messageType } from '../schema/codec.ts';
import { codes, errors, StatusError } from '../status.ts';
import { fromEtcdLease, toEtcdLease } from './lease-id.ts';

interface LeaseRequest {
  readonly ID: number;
}

const retryIntervalMs = 100;

/** Memory for one entry of a list, apart from its key. */
const entryBytes = 64;

const leasesResponse = messageType('etcdserverpb.LeaseLeasesResponse');
const chosenId = new StatusError(codes.unimplemented, 'Conclave chooses lease IDs itself, so ID must be 0');

const toSeconds = (ms: number): number => Math.floor(ms / 1_000);

export const leaseGrant: UnaryHandler<LeaseRequest & { TTL: number }, object> = async (call, { ID, TTL }) => {
  if (TTL * 1_000 > limits.maxLeaseTtlMs) throw errors.leaseTtlTooLarge;
  if (ID !== 0) throw chosenId;
  const { lease, ttlMs } = await call.mutate({ type: 'leaseGrant', ttlMs: Math.max(TTL * 1_000, limits.minTtlMs) });
  return { header: call.header(), ID: toEtcdLease(call.cluster, lease), TTL: toSeconds(ttlMs) };
};

export const leaseRevoke: UnaryHandler<LeaseRequest, object> = async (call, { ID }) => {
  const lease = fromEtcdLease(call.cluster, ID);
  if (lease === null) throw errors.leaseNotFound;
  const { existed, revision } = await call.mutate({ type: 'leaseRevoke', lease });
  if (!existed) throw errors.leaseNotFound;
  return { header: call.header(revision) };
};

export const leaseTimeToLive: UnaryHandler<LeaseRequest & { keys: boolean }, object> = async (call, request) => {
  const { ID } = request;
  const missing = (): object => ({ header: call.header(), ID, TTL: -1 });
  const id = fromEtcdLease(call.cluster, ID);
  if (id === null) return missing();
  const { lease } = await call.query({ type: 'lease', lease: id }, 'linearizable');
  if (lease === null) return missing();
  const keys = request.keys ? await listKeys(call, id) : [];
  // This comes last. If the lease still exists, it did not end while its keys were read.
  const { leases } = await withRetries(call)('leaseTimes', { leases: [id] });
  const remainingMs = leases[0]?.remainingMs ?? null;
  if (remainingMs === null) return missing();
  return { header: call.header(), ID, TTL: toSeconds(remainingMs), grantedTTL: toSeconds(lease.ttlMs), keys };
};

async function listKeys(call: Call, lease: LeaseId): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  for (let more = true; more; ) {
    const page = await call.query({ type: 'leaseKeys', lease, after: keys.at(-1) ?? null, limit: 0 }, 'local');
    call.reserve(page.keys.reduce((bytes, key) => bytes + key.length + entryBytes, 0));
    keys.push(...page.keys);
    more = page.more;
  }
  return keys.filter((key) => !isReservedKey(key));
}

export const leaseLeases: UnaryHandler<object, object> = async (call) => {
  const pieces: Uint8Array[] = [];
  for (let after = 0, more = true; more; ) {
    const page = await call.query({ type: 'leases', after, limit: 0 }, after === 0 ? 'linearizable' : 'local');
    call.reserve(page.leases.length * entryBytes);
    const ids = page.leases.flatMap(({ isSession, lease }) => (isSession ? [] : toEtcdLease(call.cluster, lease)));
    const encode = (): Uint8Array => leasesResponse.encode({ leases: ids.map((ID) => ({ ID })) });
    pieces.push(await call.inTurn(ids.length * entryBytes, encode));
    after = page.leases.at(-1)?.lease ?? after;
    more = page.more;
  }
  return [leasesResponse.encode({ header: call.header() }), ...pieces];
};

export const leaseKeepAlive: StreamHandler<LeaseRequest, object> = (call, responses) =>
  new KeepAliveStream(call, responses);

/** Responds in the order of the requests. Those that arrive during a renewal share the next one. */
class KeepAliveStream implements Requests<LeaseRequest> {
  readonly #call: Call;
  readonly #responses: Responses<object>;
  readonly #control: Call['control'];
  readonly #waiting: number[] = [];
  /** Resolves once all requests have a response, or the stream has failed. */
  #renewing: Promise<void> = Promise.resolve();

  constructor(call: Call, responses: Responses<object>) {
    this.#call = call;
    this.#responses = responses;
    this.#control = withRetries(call);
  }

  receive({ ID }: LeaseRequest): Promise<void> | void {
    if (this.#waiting.push(ID) === 1) {
      const renew = (): Promise<void> => this.#renew(this.#waiting.splice(0));
      this.#renewing = this.#renewing.then(renew).catch((error: unknown) => this.#responses.end(error));
    }
    if (this.#waiting.length === wireLimits.maxLeasesPerKeepalive) return this.#renewing;
  }

  end(): void {
    void this.#renewing.then(() => this.#responses.end());
  }

  async #renew(ids: readonly number[]): Promise<void> {
    const { cluster } = this.#call;
    // Taken before the renewal, so that no response claims a revision at which its lease was already revoked.
    const header = this.#call.header();
    const leases = ids.flatMap((id) => fromEtcdLease(cluster, id) ?? []);
    const renewed = leases.length === 0 ? [] : (await this.#control('keepalive', { leases, holds: [] })).leases;
    const ttlsMs = new Map(renewed.map(({ lease, ttlMs }) => [toEtcdLease(cluster, lease), ttlMs]));
    for (const ID of ids) this.#responses.send({ header, ID, TTL: toSeconds(ttlsMs.get(ID) ?? 0) });
  }
}

/** Returns a `control` that waits out an election, as etcd does. Some clients give up a lease after one failure. */
function withRetries(call: Call): Call['control'] {
  let isAborted = false;
  call.onAbort(() => (isAborted = true));
  return async (type, fields) => {
    const deadlineMs = performance.now() + etcdLimits.requestTimeoutMs;
    for (;;) {
      try {
        return await call.control(type, fields);
      } catch (error) {
        const isLeaderless = error instanceof ProtocolError && error.code === 'UNAVAILABLE';
        if (!isLeaderless || isAborted || performance.now() >= deadlineMs) throw error;
        await sleep(retryIntervalMs, undefined, { ref: false });
      }
    }
  };
}
