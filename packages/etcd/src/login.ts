import { type Account, AsyncClient, admissionLimits, type ClientTransport, type Task } from '@conclave/member';
import { type ProtocolError, wireLimits } from '@conclave/protocol';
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

/** One token of one connection, as a client of the member's request service. */
export class Login extends AsyncClient {
  readonly token: string | null;
  /** The memory of its calls. They can outlast the login, so each releases its own. */
  readonly memory: Account;
  /** Whether the member has ever accepted the token. */
  wasOpened = false;
  readonly #events: LoginEvents;
  readonly #task: Task;
  /** The calls that wait for their turn, oldest first. */
  readonly #turns: Turn[] = [];
  #awaitsRoom = false;

  constructor({ member }: Host, { address, certificate, flow }: Origin, token: string | null, events: LoginEvents) {
    super(member, {
      address,
      certificate,
      // A proxy sends the calls of different principals over one connection, so each login needs its own flow.
      flow: { ...flow },
      transcodeEvents: (part) => void transcodeEvents(member.service, part),
      followsRequestBytes: true,
      ended: (error) => events.ended(this, error),
    });
    this.token = token;
    this.#events = events;
    this.memory = member.admission.pools.calls.open(this.client.flow);
    this.#task = member.admission.scheduler.task(this.client.flow, 'input', () => this.#step());
  }

  /** Reports the outcome as an event, possibly within this call. */
  authenticate(): void {
    const credentials = { credentials: this.token, author: 'etcd', clusterId: null };
    this.member.service.authenticate(this.client, credentials, () => {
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
}
