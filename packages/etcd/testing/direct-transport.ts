// Stands in for gRPC in the simulator. It needs no sockets, streams or real timers.
import type { Logger, Member } from '@conclave/member';
import { noConnection } from '@conclave/protocol';
import type { EtcdConnection } from '../src/connection.ts';
import { EtcdApi } from '../src/etcd-api.ts';
import { methodsByGrpcPath } from '../src/methods.ts';
import { type Metadata, Rpc } from '../src/rpc.ts';

/** The client's end of a call. Each reply is a decoded response, or the message of an error status. */
interface Replies {
  send(reply: object | string): void;
  close(): void;
}

/** The member's end of a call. `closed` must be called once, whichever side ends it. */
interface DirectCall {
  receive(request: object): void;
  closed(): void;
}

const methods = new Map([...methodsByGrpcPath].map(([path, method]) => [path.split('/')[2], method]));
const apis = new WeakMap<Member, EtcdApi>();
const never = Number.POSITIVE_INFINITY;

/** The connections of one client. The calls that are in progress at a member share one. */
export class DirectTransport {
  readonly #client: string;
  readonly #log: Logger;
  readonly #connections = new WeakMap<Member, { readonly connection: EtcdConnection; calls: number }>();

  /** `onBug` receives each error that the adapter logs. */
  constructor(client: string, onBug: (description: string) => void) {
    this.#client = client;
    this.#log = { info: () => {}, warn: () => {}, error: (fields) => onBug(JSON.stringify(fields)) };
  }

  /** Starts a call with a name such as `Watch`. */
  start(
    member: Member,
    name: string,
    options: Pick<Metadata, 'requiresLeader' | 'timeoutMs'>,
    replies: Replies,
  ): DirectCall {
    const method = methods.get(name)!;
    const shared = this.#connections.get(member) ?? { connection: this.#connect(member), calls: 0 };
    this.#connections.set(member, shared);
    shared.calls++;
    const requests: Uint8Array[] = [];
    const metadata = { ...options, authorization: null, bytes: 0 };
    const rpc: Rpc = new Rpc(shared.connection, method, metadata, {
      start: () => member.timers.soon(() => rpc.wake()),
      backlogBytes: 0,
      read: () => (requests.length === 0 ? null : method.request.decode(requests.shift()!)),
      // A response leaves at once, so that the simulator knows when the adapter produced it.
      frame: (pieces) => {
        replies.send(method.response.decode(Buffer.concat(pieces)));
        return pieces;
      },
      write: (_bytes, done) => member.timers.soon(done),
      end: (status) => {
        if (status !== null) replies.send(status.message);
        replies.close();
      },
      reset: () => replies.close(),
    });
    rpc.start();
    return {
      receive: (request) => {
        requests.push(method.request.encode(request));
        rpc.wake();
      },
      closed: () => {
        rpc.closed();
        if (--shared.calls > 0) return;
        this.#connections.delete(member);
        shared.connection.close();
      },
    };
  }

  #connect(member: Member): EtcdConnection {
    const api = apis.get(member) ?? new EtcdApi(member, this.#log, { pingIntervalMs: never, silenceMs: never });
    apis.set(member, api);
    return api.connect({ address: undefined, flow: { client: this.#client, connection: noConnection } });
  }
}
