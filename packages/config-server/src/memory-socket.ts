import type { Client } from '@conclave/client';
import { createClient, type Environment, type Socket, type SocketEvents, type Timers } from '@conclave/client/internal';
import type { ClientConnection, Member } from '@conclave/member';

type Host = Pick<Environment, 'clock' | 'timers' | 'random'> & { readonly member: () => Pick<Member, 'connectClient'> };

/** Connects a client to the member in this process, as its host administrator. Never rejects. */
export async function connectInMemory(
  { clock, member, random, timers }: Host,
  report: Environment['report'],
): Promise<Client> {
  const openSocket = (_url: string, events: SocketEvents): Socket => openMemorySocket(member(), timers, events);
  return createClient(
    { clock, timers, random, report, openSocket },
    { endpoints: ['unix:memory'], identity: 'idempotency-key', preferLeader: false, waitForReady: false },
  );
}

/** Each side runs in its own turn of the event loop, as with a real socket. The client awaits its calls one by one. */
function openMemorySocket(member: Pick<Member, 'connectClient'>, timers: Timers, events: SocketEvents): Socket {
  let connection: ClientConnection | null = null;
  let isClosed = false;
  const later = (run: () => void): void => timers.soon(() => isClosed || run());
  const close = (): void => {
    isClosed = true;
    timers.soon(() => connection?.closed());
  };
  later(() => {
    connection = member.connectClient({
      isHostAdmin: true,
      bufferedBytes: 0,
      send: (frame) => later(() => events.received(frame)),
      pause: () => {},
      resume: () => {},
      close: () =>
        later(() => {
          close();
          events.closed('closed by the member');
        }),
    });
    events.opened();
  });
  return { send: (frame) => later(() => connection?.receive(frame)), close };
}
