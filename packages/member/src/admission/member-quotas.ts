import type { ProtocolError } from '@conclave/protocol';
import { PrincipalCounter, type Response, type StateMachine } from '@conclave/state-machine';

type Resource = 'connections' | 'watches';

/** Counts the connections and watches of each principal on this member. Their limits are replicated. */
export class MemberQuotas {
  readonly #machine: StateMachine;
  readonly #counters = { connections: new PrincipalCounter('connections'), watches: new PrincipalCounter('watches') };

  constructor(machine: StateMachine) {
    this.#machine = machine;
  }

  /** Returns the account through which one connection uses a resource. */
  account(resource: Resource, caller: { readonly principal: string | null }): QuotaAccount {
    return new QuotaAccount(this.#machine, this.#counters[resource], caller);
  }

  /** Whether one member's quota could hold the principal's watches, if each of `members` has as many as this one. */
  fitsOnOneMember(principal: string | null, members: number): boolean {
    if (principal === null) return true;
    const limit = this.#machine.principalQuotas.limitOf(principal, 'watches');
    return limit === null || this.#counters.watches.usedBy(principal) * members <= limit;
  }

  /** Adds this member's counts to the response of a `quotas` query. */
  complete(result: Response): Response {
    if (result.type !== 'quotas') return result;
    const principals = result.principals.map((usage) => {
      const { principal, resource } = usage;
      if (resource !== 'connections' && resource !== 'watches') return usage;
      return { ...usage, used: this.#counters[resource].usedBy(principal) };
    });
    return { ...result, principals };
  }
}

/** The slots that one connection holds. Its principal never changes after the hello. */
export class QuotaAccount {
  readonly #machine: StateMachine;
  readonly #counter: PrincipalCounter;
  readonly #caller: { readonly principal: string | null };
  #held = 0;

  constructor(machine: StateMachine, counter: PrincipalCounter, caller: { readonly principal: string | null }) {
    this.#machine = machine;
    this.#counter = counter;
    this.#caller = caller;
  }

  /** Returns LIMIT_EXCEEDED if the principal may not take another slot, and otherwise `null`. */
  refusal(): ProtocolError | null {
    return this.#counter.refusal(this.#caller.principal, this.#machine.principalQuotas);
  }

  /** Records how many slots the connection holds now. */
  use(slots: number): void {
    this.#counter.add(this.#caller.principal, slots - this.#held);
    this.#held = slots;
  }
}
