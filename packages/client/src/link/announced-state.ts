import type { MemberMessage, Welcome } from '@conclave/protocol';
import type { ConclaveError } from '../call/error.ts';
import type { ClientState, LinkListener } from './link.ts';

type StateListener = (state: ClientState, error: ConclaveError | null) => void;

/**
 * The state that the application sees. Without a quorum, the link connects to one member after another. That counts as
 * one reconnect, which ends when a member shows that it has a quorum.
 */
export class AnnouncedState implements LinkListener {
  readonly #announce: StateListener;
  #state: ClientState = 'connecting';
  #linkState: ClientState = 'connecting';
  #hasLeader = false;

  constructor(announce: StateListener) {
    this.#announce = announce;
  }

  get value(): ClientState {
    return this.#state;
  }

  linkChanged(state: ClientState, error: ConclaveError | null): void {
    this.#linkState = state;
    if (state !== 'ready' || this.#state === 'connecting' || this.#hasLeader) this.#set(state, error);
  }

  connected({ leaderId }: Welcome): void {
    this.#hasLeader = leaderId !== null;
  }

  handleMessage(message: MemberMessage): boolean {
    if (this.#state === 'reconnecting' && this.#linkState === 'ready' && showsQuorum(message)) this.#set('ready', null);
    return false;
  }

  #set(state: ClientState, error: ConclaveError | null): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#announce(state, error);
  }
}

function showsQuorum(message: MemberMessage): boolean {
  // Only a local read has a staleness.
  return message.type === 'result' ? message.stalenessMs === null : 'hasQuorum' in message && message.hasQuorum;
}
