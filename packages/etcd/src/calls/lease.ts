// The Lease service.
//
// etcd's TTLs are in seconds, and its Go client counts them from the moment of the response. The cluster restarts a TTL
// some time before that, so every reported TTL is reduced by the time that its request took.

import { isReservedKey } from '@conclave/formats';
import { entryOverheadBytes } from '@conclave/member';
import { type LeaseId, type LeaseKeysResult, limits, ProtocolError, wireLimits } from '@conclave/protocol';
import type { Call, Encoded, Requests, Responses, StreamHandler, UnaryHandler } from '../call.ts';
import { etcdLimits } from '../limits.ts';
import { messageType } from '../schema/codec.ts';
import type { EchoedId } from '../schema/messages.ts';
import { codes, errors, StatusError } from '../status.ts';
import { fromEtcdLease, toEtcdLease } from './lease-id.ts';

interface LeaseRequest {
  readonly ID: EchoedId;
}

const retryIntervalMs = 100;

/** Added to each lease, so that a prompt response can report the full TTL. etcd's leases overrun by as much. */
const marginMs = 500;

/** Attempts to renew a lease quickly enough that at least one second of it is left. */
const maxRenewals = 3;

/** Memory for one ID in a list of leases. */
const idBytes = 64;

const leasesResponse = messageType('etcdserverpb.LeaseLeasesResponse');
const timeToLiveResponse = messageType('etcdserverpb.LeaseTimeToLiveResponse');
const chosenId = new StatusError(codes.unimplemented, 'Conclave chooses lease IDs itself, so ID must be 0');

const toSeconds = (ms: number): number => Math.max(0, Math.floor(ms / 1_000));

export const leaseGrant: UnaryHandler<LeaseRequest & { TTL: number }, object> = async (call, { ID, TTL }) => {
  if (TTL * 1_000 > limits.maxLeaseTtlMs) throw errors.leaseTtlTooLarge;
  if (ID !== 0) throw chosenId;
  const ttlMs = Math.min(Math.max(TTL * 1_000, limits.minTtlMs) + marginMs, limits.maxLeaseTtlMs);
  const { clock } = call.member;
  const startedMs = clock.nowMs();
  const { lease } = await call.mutate({ type: 'leaseGrant', ttlMs });
  const [endMs = 0] = clock.nowMs() - startedMs <= marginMs ? [startedMs + ttlMs] : await renew(call, [lease]);
  return { header: call.header(), ID: toEtcdLease(call.cluster, lease), TTL: toSeconds(endMs - clock.nowMs()) };
};

/** Renews the leases, and returns the monotonic time until which each is sure to last. */
async function renew(call: Call, leases: readonly LeaseId[]): Promise<number[]> {
  for (let attempt = 1; ; attempt++) {
    const { reply, tookMs } = await withRetries(call, () => call.control('keepalive', { leases, holds: [] }));
    const ttlsMs = new Map(reply.leases.map(({ lease, ttlMs }) => [lease, ttlMs]));
    const wasTooSlow = reply.leases.some(({ ttlMs }) => ttlMs !== null && toSeconds(ttlMs - tookMs) === 0);
    const startedMs = call.member.clock.nowMs() - tookMs;
    if (!wasTooSlow || attempt === maxRenewals) return leases.map((id) => startedMs + (ttlsMs.get(id) ?? 0));
  }
}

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
  const { lease } = await call.query({ type: 'lease', lease: id }, { consistency: 'linearizable' });
  if (lease === null) return missing();
  const keys = request.keys ? await encodeKeys(call, id) : [];
  // This comes last. If the lease still exists, it did not end while its keys were read.
  const { reply, tookMs } = await withRetries(call, () => call.control('leaseTimes', { leases: [id] }));
  const remainingMs = reply.leases[0]?.remainingMs ?? null;
  if (remainingMs === null) return missing();
  const TTL = toSeconds(remainingMs - Math.max(tookMs, marginMs));
  return [timeToLiveResponse.encode({ header: call.header(), ID, TTL, grantedTTL: toSeconds(lease.ttlMs) }), ...keys];
};

async function encodeKeys(call: Call, lease: LeaseId): Promise<Encoded> {
  const pieces: Uint8Array[] = [];
  let after: Uint8Array | null = null;
  for (let more = true; more;) {
    const page: LeaseKeysResult = await call.query(
      { type: 'leaseKeys', lease, after, limit: 0 },
      { consistency: 'local' },
    );
    const keys = page.keys.filter((key) => !isReservedKey(key));
    const bytes = keys.reduce((sum, key) => sum + key.length + entryOverheadBytes, 0);
    call.reserve(bytes);
    pieces.push(await call.inTurn(bytes, () => timeToLiveResponse.encode({ keys })));
    after = page.keys.at(-1) ?? after;
    more = page.more;
  }
  return pieces;
}

export const leaseLeases: UnaryHandler<object, object> = async (call) => {
  const pieces: Uint8Array[] = [];
  for (let after = 0, more = true; more;) {
    const consistency = after === 0 ? 'linearizable' : 'local';
    // This function never sees the metadata of sessions, because it would keep it while it waits.
    const page = await call.query({ type: 'leases', after, limit: 0 }, { consistency }, (result) => ({
      ids: result.leases.flatMap(({ isSession, lease }) => (isSession ? [] : toEtcdLease(call.cluster, lease))),
      last: result.leases.at(-1)?.lease,
      more: result.more,
    }));
    call.reserve(page.ids.length * idBytes);
    const encode = (): Uint8Array => leasesResponse.encode({ leases: page.ids.map((ID) => ({ ID })) });
    pieces.push(await call.inTurn(page.ids.length * idBytes, encode));
    after = page.last ?? after;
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
  readonly #waiting: EchoedId[] = [];
  /** Resolves once all requests have a response, or the stream has failed. */
  #renewing: Promise<void> = Promise.resolve();

  constructor(call: Call, responses: Responses<object>) {
    this.#call = call;
    this.#responses = responses;
  }

  receive({ ID }: LeaseRequest): Promise<void> | void {
    this.#call.keep(idBytes);
    if (this.#waiting.push(ID) === 1) {
      const respond = (): Promise<void> => this.#respond(this.#waiting.splice(0));
      this.#renewing = this.#renewing.then(respond).catch((error: unknown) => this.#responses.end(error));
    }
    if (this.#waiting.length === wireLimits.maxLeasesPerKeepalive) return this.#renewing;
  }

  end(): void {
    void this.#renewing.then(() => this.#responses.end());
  }

  async #respond(ids: readonly EchoedId[]): Promise<void> {
    const { cluster, member } = this.#call;
    // Taken before the renewal, so that no response claims a revision at which its lease was already revoked.
    const header = this.#call.header();
    const leases = ids.flatMap((id) => fromEtcdLease(cluster, id) ?? []);
    const endsMs = leases.length === 0 ? [] : await renew(this.#call, leases);
    // One election can hold up the renewals of thousands of streams, which must not all respond in one step.
    await this.#call.inTurn(ids.length * idBytes, () => {
      const ends = new Map<EchoedId, number | undefined>(leases.map((id, i) => [toEtcdLease(cluster, id), endsMs[i]]));
      const nowMs = member.clock.nowMs();
      // 0 tells a client to give up.
      for (const ID of ids) this.#responses.send({ header, ID, TTL: toSeconds((ends.get(ID) ?? nowMs) - nowMs) });
      this.#call.keep(-ids.length * idBytes);
    });
  }
}

/**
 * Waits out an election, as etcd does, because some clients give up a lease after one failure. `tookMs` is the duration
 * of the attempt that succeeded.
 */
async function withRetries<T>(call: Call, send: () => Promise<T>): Promise<{ reply: T; tookMs: number }> {
  const { clock, timers } = call.member;
  const deadlineMs = clock.nowMs() + etcdLimits.requestTimeoutMs;
  for (;;) {
    const startedMs = clock.nowMs();
    try {
      return { reply: await send(), tookMs: clock.nowMs() - startedMs };
    } catch (error) {
      const isLeaderless = error instanceof ProtocolError && error.code === 'UNAVAILABLE';
      if (!isLeaderless || call.hasEnded || clock.nowMs() >= deadlineMs) throw error;
      await new Promise<void>((resolve) => timers.after(retryIntervalMs, resolve));
    }
  }
}
