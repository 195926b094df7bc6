import { type ClientAddress, encodeMemberMessage, joinFrame, type MemberMessage, wireLimits } from '@conclave/protocol';
import { Budget } from '../admission/budget.ts';
import { costMs } from '../admission/cost.ts';
import { SharedBlocks } from '../admission/shared-blocks.ts';
import type { Throttle } from '../admission/throttle.ts';
import type { ClientSocket } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Dispatch } from './outbox-flusher.ts';

/** In front of the messages of a frame. */
const frameHeaderBytes = 3;

/** What a client's scanner takes in one frame; a list of leases or watches is many values and few bytes. */
const maxFrameValues = 65_536;
/** More than a message has beside its lists, and than an element of a list has. */
const valuesPerMessage = 64;
const valuesPerElement = 16;

export interface OutboxServices {
  readonly dispatch: Dispatch;
  readonly throttle: Throttle;
}

/**
 * Messages to one client. All of one turn leave in one frame, or in as few as the limits allow. It counts what the
 * client has not taken yet: whatever can wait is made only when there is room for it.
 */
export class Outbox {
  /** Charged for the work of producing answers. */
  readonly budget: Budget;
  readonly #socket: ClientSocket;
  readonly #dispatch: Dispatch;
  readonly #share: SharedBlocks;
  readonly #overrun: (message: string) => void;
  #messages: Uint8Array[] = [];
  #bytes = 0;
  /** `#bytes` without events, whose size the writers decide and not this client. */
  #chargedBytes = 0;
  #values = 0;
  /** Bytes in the socket at the last look. */
  #inSocket = 0;
  /** Bytes of answers that are being made. */
  #reserved = 0;
  /** Bytes given to the socket so far. */
  #given = 0;
  /** How many of them the client had taken when it last took any, and when that was. `null` until the first look. */
  #taken = 0;
  #takenAtMs: number | null = null;
  #isClosed = false;

  /**
   * `overrun` is called with the reason when the client must be disconnected because it does not take what it is sent.
   */
  constructor(
    socket: ClientSocket,
    { dispatch, throttle }: OutboxServices,
    client: ClientAddress,
    overrun: (message: string) => void,
  ) {
    this.budget = new Budget(throttle, client, 'answers');
    this.#socket = socket;
    this.#dispatch = dispatch;
    this.#share = new SharedBlocks(dispatch.unsent, client, bounds.unsentBlockBytes);
    this.#overrun = overrun;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The client takes less than it is sent, so watches wait. */
  get isCongested(): boolean {
    const bytes = this.#socket.bufferedBytes + this.#bytes;
    return bytes > bounds.maxClientBufferedBytes || !this.#share.hasRoom(bytes);
  }

  /**
   * Returns whether a small answer can be given at once: little waits for the client, and this turn has time for it.
   */
  takeSlot(): boolean {
    return this.#inSocket + this.#bytes <= bounds.unsentBlockBytes && this.#dispatch.takeSlot();
  }

  /** Returns whether an answer of about `bytes` can be made now. */
  hasRoom(bytes: number): boolean {
    const unsent = this.#socket.bufferedBytes + this.#bytes + this.#reserved;
    return unsent <= bounds.maxUnsentAnswerBytes && this.#share.hasRoom(unsent + bytes) && this.budget.allows(bytes);
  }

  /** Keeps room for an answer until `unreserve` is called with the same number. */
  reserve(bytes: number): void {
    this.#reserved += bytes;
    this.#count();
  }

  unreserve(bytes: number): void {
    this.#reserved -= bytes;
    this.#count();
  }

  /**
   * Encodes at once, so that a message that cannot be encoded (ProtocolError) fails where it was made, and the length
   * of the frame is known. Estimated, a thousand status answers of a large cluster made a frame over the limit.
   */
  add(message: MemberMessage): void {
    if (this.#isClosed) return;
    const bytes = encodeMemberMessage(message);
    const values = valuesPerMessage + valuesPerElement * elementsOf(message);
    const isFull = this.#messages.length >= wireLimits.maxFrameMessages || this.#values + values > maxFrameValues;
    if (isFull || this.#bytes + bytes.length > wireLimits.maxMemberFrameBytes - frameHeaderBytes) this.flush();
    if (this.#messages.push(bytes) === 1) this.#dispatch.add(this);
    this.#dispatch.added(bytes.length);
    this.#bytes += bytes.length;
    if (message.type !== 'watchEvents') this.#chargedBytes += bytes.length;
    this.#values += values;
    if (this.#bytes > bounds.unsentBlockBytes) this.#count();
  }

  flush(): void {
    const messages = this.#messages;
    if (messages.length === 0 || this.#isClosed) return;
    this.#messages = [];
    this.#bytes = 0;
    this.#values = 0;
    const frame = joinFrame(messages);
    this.budget.charge(this.#chargedBytes * costMs.sentByte);
    this.#chargedBytes = 0;
    this.#given += frame.length;
    this.#socket.send(frame);
    this.#inSocket = this.#socket.bufferedBytes;
    if (this.#share.isCounted || this.#inSocket > bounds.unsentBlockBytes) this.#count();
    if (this.#inSocket > bounds.maxClientBacklogBytes) {
      this.#overrun(`${this.#inSocket} bytes wait for this client, the limit is ${bounds.maxClientBacklogBytes}`);
    }
  }

  /** Called regularly while bytes wait: looks how many the client has taken. */
  look(nowMs: number): void {
    this.#inSocket = this.#socket.bufferedBytes;
    this.#count();
    const taken = this.#given - this.#inSocket;
    if (taken > this.#taken || this.#inSocket === 0 || this.#takenAtMs === null) {
      this.#taken = taken;
      this.#takenAtMs = nowMs;
    } else if (nowMs - this.#takenAtMs > bounds.maxUntakenMs) {
      this.#overrun(`this client has taken none of ${this.#inSocket} bytes for ${bounds.maxUntakenMs} ms`);
    }
  }

  #count(): void {
    if (this.#isClosed) return;
    if (!this.#share.isCounted) this.#takenAtMs = null;
    this.#share.use(this.#inSocket + this.#bytes + this.#reserved);
    this.#dispatch.watch(this, this.#share.isCounted);
  }

  /** Drops what was not sent. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#messages = [];
    this.#share.use(0);
    this.#dispatch.watch(this, false);
  }
}

/** Elements of the lists that a message carries. */
function elementsOf(message: MemberMessage): number {
  switch (message.type) {
    case 'leaseTimesResponse':
      return message.leases.length;
    case 'keepaliveResponse':
      return message.leases.length + (message.lost?.length ?? 0) / valuesPerElement;
    case 'sessionsResumed':
      return message.sessions.length;
    case 'welcome':
      return message.sessions.length + message.members.length;
    case 'membersChanged':
      return message.members.length;
    case 'status':
      return message.status.members.length;
    case 'watchEvents':
    case 'watchProgress':
      // One value each: of 4,096 watches, the most that there can be, one message must fit.
      return message.watches.length / valuesPerElement;
    case 'backupChunk':
    case 'broken':
    case 'contended':
    case 'error':
    case 'goodbye':
    case 'granted':
    case 'result':
    case 'sessionEnded':
    case 'statsResponse':
    case 'statsUpdate':
    case 'transferred':
    case 'watchCreated':
    case 'watchEnded':
    case 'watchSnapshot':
    case 'watchSynced':
      return 0;
  }
}
