import type { Socket, SocketEvents } from '@conclave/client/internal';
import type { ClientConnection, ClientSocket, Member } from '@conclave/member';
import type { Path, VirtualProcess, VirtualTime } from '@conclave/member/in-memory';

/** An in-memory connection between a test process and a member. */
export class MemorySocket implements Socket {
  readonly memberId: number;
  readonly #process: VirtualProcess;
  readonly #virtualTime: VirtualTime;
  readonly #events: SocketEvents;
  readonly #pathToMember: Path;
  readonly #pathToClient: Path;
  #accepted: ClientConnection | null = null;
  #isMemberReading = true;
  readonly #unread: Uint8Array[] = [];
  #bufferedBytes = 0;
  /** Whether a partition silently drops all traffic. */
  #isLost = false;
  #isClientClosed = false;
  #isMemberClosed = false;

  constructor(
    virtualTime: VirtualTime,
    process: VirtualProcess,
    events: SocketEvents,
    memberId: number,
    getMember: () => Member | undefined,
  ) {
    this.memberId = memberId;
    this.#process = process;
    this.#virtualTime = virtualTime;
    this.#events = events;
    this.#pathToMember = virtualTime.path(process, memberId);
    this.#pathToClient = virtualTime.path(memberId, process);
    this.#toMember(() => {
      const target = getMember();
      if (target === undefined) return this.closeByMember('refused');
      this.#accepted = target.connectClient(this.#memberSide());
      this.#toClient(() => this.#events.opened());
    });
  }

  send(frame: Uint8Array): void {
    if (this.#isClientClosed) return;
    this.#toMember(() => {
      this.#unread.push(frame);
      this.#read();
    }, frame);
  }

  #read(): void {
    while (this.#isMemberReading && !this.#isMemberClosed) {
      const frame = this.#unread.shift();
      if (frame === undefined) return;
      this.#accepted?.receive(frame);
    }
  }

  close(): void {
    if (this.#isClientClosed) return;
    this.#isClientClosed = true;
    this.#toMember(() => {
      this.#isMemberClosed = true;
      this.#accepted?.closed();
    });
  }

  /** Whether the client will receive no more events. */
  get isClosed(): boolean {
    return this.#isClientClosed || this.#isLost;
  }

  lose(): void {
    this.#isLost = true;
  }

  closeByMember(reason: string): void {
    this.#isMemberClosed = true;
    this.#toClient(() => {
      this.#isClientClosed = true;
      this.#events.closed(reason);
    });
  }

  #toMember(run: () => void, frame?: Uint8Array): void {
    this.#pathToMember(() => {
      if (!this.#isLost && !this.#isMemberClosed) run();
    }, frame);
  }

  #toClient(run: () => void, frame?: Uint8Array): void {
    this.#pathToClient(() => {
      if (this.#isLost) return;
      this.#process.enter('arrivals', () => {
        if (!this.#isClientClosed) run();
      });
    }, frame);
  }

  #memberSide(): ClientSocket {
    const buffered = (): number => this.#bufferedBytes;
    return {
      get bufferedBytes() {
        return buffered();
      },
      send: (frame) => {
        this.#bufferedBytes += frame.length;
        this.#toClient(() => {
          this.#bufferedBytes -= frame.length;
          // Clients can get the same frame, and an application may change a value that is a view of it.
          this.#events.received(frame.slice());
        }, frame);
      },
      pause: () => {
        this.#isMemberReading = false;
      },
      resume: () => {
        this.#isMemberReading = true;
        this.#virtualTime.scheduler.after(0, () => this.#read());
      },
      close: () => this.closeByMember('closed by the member'),
    };
  }
}
