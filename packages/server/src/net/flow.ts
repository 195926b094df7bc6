// Connects the sockets of a port to the member's admission control.
import type { Socket } from 'node:net';
import {
  type Account,
  type Admission,
  type ClientTransport,
  clientIdentity,
  type Pool,
  type TaskKind,
} from '@conclave/member';

/** The member's admission control, and the parts of it that new connections on one port use. */
export interface PortAdmission extends Admission {
  readonly connectKind: TaskKind;
  readonly handshakes: Pool;
}

export function portAdmission(admission: Admission, port: 'clients' | 'peers'): PortAdmission {
  const { clientHandshakes, peerHandshakes } = admission.pools;
  if (port === 'clients') return { ...admission, connectKind: 'connect', handshakes: clientHandshakes };
  return { ...admission, connectKind: 'peerConnect', handshakes: peerHandshakes };
}

const flows = new WeakMap<Socket, ClientTransport['flow']>();
let unnumbered = 0;

/** Returns who pays for a connection. All its layers share the object, so authentication names the client for all. */
export function flowOf(socket: Socket): ClientTransport['flow'] {
  return flows.getOrInsertComputed(socket, () => ({
    client: clientIdentity(socket.remoteAddress),
    // A Unix socket has no port.
    connection: socket.remotePort ?? 1 + (unnumbered++ % 0xffff),
  }));
}

/** Gives `wrapper`, which carries the plain text of `socket`, the same flow. */
export function shareFlow(socket: Socket, wrapper: Socket): void {
  flows.set(wrapper, flowOf(socket));
}

/** Opens an account for input that was read from `socket` and waits to be parsed. `close` must close the connection. */
export function openInput({ pools: { input } }: Admission, socket: Socket, close: (reason: string) => void): Account {
  return input.open(flowOf(socket), () =>
    close('the client has the most waiting input, and the member has no room for more'),
  );
}
