import type { ProtocolError } from '@conclave/protocol';
import { PrincipalCounter, type QuotaGauge, type Response } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';

type Resource = 'connections' | 'watches';
type Context = Pick<MemberContext, 'machine' | 'meters'>;

/** Counts the connections and watches of each principal on this member. Their limits are replicated. */
export class MemberQuotas {
  readonly #context: Context;
  readonly #counters = { connections: new PrincipalCounter('connections'), watches: new PrincipalCounter('watches') };

  constructor(context: Context) {
    this.#context = context;
  }

  /** Creates an account that tracks one connection's use of a resource. */
  account(resource: Resource, caller: { readonly principal: string | null }): QuotaAccount {
    return new QuotaAccount(this.#context, this.#counters[resource], caller);
  }

  /** Returns the usage to export as metrics, including that of the cluster-wide quotas. */
  gauges(): QuotaGauge[] {
    const { principalQuotas, quotaGauges } = this.#context.machine;
    return [...quotaGauges, ...Object.values(this.#counters).flatMap((counter) => counter.gauges(principalQuotas))];
  }

  /** Whether one member's quota could hold the principal's watches, if each of `members` has as many as this one. */
  fitsOnOneMember(principal: string | null, members: number): boolean {
    if (principal === null) return true;
    const limit = this.#context.machine.principalQuotas.limitOf(principal, 'watches');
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

/** The quota slots that one connection holds. A connection's principal never changes after the hello. */
export class QuotaAccount {
  readonly #context: Context;
  readonly #counter: PrincipalCounter;
  readonly #caller: { readonly principal: string | null };
  #held = 0;

  constructor(context: Context, counter: PrincipalCounter, caller: { readonly principal: string | null }) {
    this.#context = context;
    this.#counter = counter;
    this.#caller = caller;
  }

  /** Returns `null` if the principal may take another slot. Otherwise counts a rejection and returns its error. */
  refusal(): ProtocolError | null {
    const { machine, meters } = this.#context;
    const error = this.#counter.refusal(this.#caller.principal, machine.principalQuotas);
    if (error !== null) meters.countIfOverQuota(error);
    return error;
  }

  /** Records how many slots the connection holds now. */
  use(slots: number): void {
    this.#counter.add(this.#caller.principal, slots - this.#held);
    this.#held = slots;
  }
}
