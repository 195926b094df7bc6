import {
  type Account,
  admissionLimits,
  type ClientTransport,
  type Call as MemberCall,
  type Notice,
  type Reply,
  type ServiceClient,
  type Task,
} from '@conclave/member';
import { ProtocolError, wireLimits } from '@conclave/protocol';
import type { WatchNotice } from './call.ts';
import { transcodeEvents } from './calls/watch-events.ts';
import type { Host } from './host.ts';

/** A client, as far as its connection identifies it. */
export type Origin = Pick<ClientTransport, 'address' | 'certificate' | 'flow'>;

export interface LoginEvents {
  /** The member has accepted the credentials. */
  opened(login: Login): void;
  /** The member has refused the credentials, or has ended the login. */
  ended(login: Login, error: ProtocolError): void;
}

/** A call that has requests to handle. */
export interface Turn {
  readonly backlogBytes: number;
  /** Handles one request. */
  step(): void;
}

const maxId = 0xffff_ffff;

/** One token of one connection, as a client of the member's request service. */
export class Login {
  readonly token: string | null;
  readonly client: ServiceClient;
  /** The memory of its calls. They can outlast the login, so each releases its own. */
  readonly memory: Account;
  /** Whether the member has ever accepted the token. */
  wasOpened = false;
  readonly #host: Host;
  readonly #events: LoginEvents;
  readonly #task: Task;
  /** The calls that wait for their turn, oldest first. */
  readonly #turns: Turn[] = [];
  readonly #watches = new Map<number, (notice: WatchNotice) => void>();
  #lastWatchId = 0;
  #lastRequestId = 0;
  #isNotifying = false;
  #awaitsRoom = false;

  constructor(host: Host, { address, certificate, flow }: Origin, token: string | null, events: LoginEvents) {
    const { admission, service } = host.member;
    this.token = token;
    this.#host = host;
    this.#events = events;
    this.client = service.open({
      address,
      certificate,
      // A proxy sends the calls of different principals over one connection, so each login needs its own flow.
      flow: { ...flow },
      transcodeEvents: (part) => void transcodeEvents(service, part),
      notify: (notice) => this.#notify(notice),
      ended: (error) => events.ended(this, error),
    });
    this.memory = admission.pools.calls.open(this.client.flow);
    this.#task = admission.scheduler.task(this.client.flow, 'input', () => this.#step());
  }

  /** Reports the outcome as an event, possibly within this call. */
  authenticate(): void {
    const credentials = { credentials: this.token, author: 'etcd', clusterId: null };
    this.#host.member.service.authenticate(this.client, credentials, () => {
      this.wasOpened = true;
      this.#events.opened(this);
    });
  }

  /** Runs one step of a call in the client's turn, once the login has room for another request. */
  schedule(turn: Turn): void {
    this.#turns.push(turn);
    this.#task.run(turn.backlogBytes + (this.#turns.length - 1) * admissionLimits.requestOverheadBytes);
  }

  /** Forgets a call that has ended. No pool counts its request any more. */
  unschedule(turn: Turn): void {
    const index = this.#turns.indexOf(turn);
    if (index !== -1) this.#turns.splice(index, 1);
  }

  #step(): boolean {
    const { requests } = this.client;
    const [turn] = this.#turns;
    if (turn === undefined || this.#awaitsRoom) return false;
    const bytes = Math.min(turn.backlogBytes, wireLimits.maxClientFrameBytes) + admissionLimits.requestOverheadBytes;
    if (requests.hasRoom(bytes)) {
      this.#turns.shift()?.step();
      return this.#turns.length > 0;
    }
    this.#awaitsRoom = true;
    requests.wait(bytes, () => {
      this.#awaitsRoom = false;
      requests.add(-bytes);
      this.#task.wake();
    });
    return false;
  }

  /** Returns an ID that tells a request from the others in the member's log. */
  nextRequestId(): number {
    this.#lastRequestId = (this.#lastRequestId % maxId) + 1;
    return this.#lastRequestId;
  }

  submit(call: MemberCall, bytes = 0, respond: (reply: Reply) => void = () => {}): void {
    this.#host.member.service.submit(this.client, call, { bytes, respond });
  }

  /**
   * Returns the ID for a new watch, whose notices go to `onNotice` until it has ended.
   *
   * @throws ProtocolError at the limit of watches, beyond which the member would close the login.
   */
  addWatch(onNotice: (notice: WatchNotice) => void): number {
    const limit = wireLimits.maxWatchesPerConnection;
    if (this.#watches.size >= limit)
      throw new ProtocolError('LIMIT_EXCEEDED', `this connection has ${limit} watches, which is the limit`);
    do this.#lastWatchId = (this.#lastWatchId % maxId) + 1;
    while (this.#watches.has(this.#lastWatchId));
    this.#watches.set(this.#lastWatchId, onNotice);
    return this.#lastWatchId;
  }

  cancelWatch(watch: number): void {
    // The member sends notices in the middle of changing its watches.
    if (this.#isNotifying) queueMicrotask(() => this.cancelWatch(watch));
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
