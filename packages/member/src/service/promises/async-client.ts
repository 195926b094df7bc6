import { ProtocolError, wireLimits } from '@conclave/protocol';
import type { Admission } from '../../admission/admission.ts';
import type { Clock, Timers } from '../../environment.ts';
import type { Call, Notice, Reply } from '../calls.ts';
import type { RequestService } from '../request-service.ts';
import type { ClientTransport, ServiceClient } from '../service-client.ts';

/** A watch in this process is never packed. */
export type WatchNotice = Exclude<
  Extract<Notice, { readonly type: `watch${string}` }>,
  { readonly type: 'watchPacked' }
>;

/** The parts of a member that an adapter uses. */
export interface ServingMember {
  readonly admission: Admission;
  readonly service: RequestService;
  readonly clock: Clock;
  readonly timers: Timers;
}

const maxId = 0xffff_ffff;

/** A client of the request service that any number of `RequestScope`s share. It routes notices to their watches. */
export class AsyncClient {
  readonly member: ServingMember;
  readonly client: ServiceClient;
  readonly #watches = new Map<number, (notice: WatchNotice) => void>();
  #lastId = 0;
  #isNotifying = false;

  constructor(member: ServingMember, transport: Omit<ClientTransport, 'notify'>) {
    this.member = member;
    this.client = member.service.open({ ...transport, notify: (notice) => this.#notify(notice) });
  }

  /** Returns an ID for a call or a watch. */
  nextId(): number {
    do this.#lastId = (this.#lastId % maxId) + 1;
    while (this.#watches.has(this.#lastId));
    return this.#lastId;
  }

  submit(call: Call, respond: (reply: Reply) => void = () => {}, borrowsReply = false): void {
    this.member.service.submit(this.client, call, { bytes: sizeOfCall(call), borrowsReply, respond });
  }

  /** Returns the ID for a new watch. Throws at the limit of watches, beyond which the member would end the client. */
  addWatch(onNotice: (notice: WatchNotice) => void): number {
    const limit = wireLimits.maxWatchesPerConnection;
    if (this.#watches.size >= limit)
      throw new ProtocolError('LIMIT_EXCEEDED', `this connection has ${limit} watches, which is the limit`);
    const watch = this.nextId();
    this.#watches.set(watch, onNotice);
    return watch;
  }

  cancelWatch(watch: number): void {
    // The member sends notices in the middle of changing its watches.
    if (this.#isNotifying) void Promise.resolve().then(() => this.cancelWatch(watch));
    else this.submit({ type: 'watchCancel', watch });
  }

  #notify(notice: Notice): void {
    const wasNotifying = this.#isNotifying;
    this.#isNotifying = true;
    if (notice.type === 'watchEvents' || notice.type === 'watchProgress') {
      for (const watch of notice.watches) this.#watches.get(watch)?.(notice);
    } else if ('watch' in notice) {
      const onNotice = this.#watches.get(notice.watch);
      if (notice.type === 'watchEnded') this.#watches.delete(notice.watch);
      onNotice?.(notice);
    }
    this.#isNotifying = wasNotifying;
  }
}

/** Memory for one lease of a keepalive, in the request and in what its handler keeps. */
const leaseBytes = 64;

function sizeOfCall(call: Call): number {
  if ('operation' in call) return call.operation.length;
  return 'leases' in call ? call.leases.length * leaseBytes : 0;
}
