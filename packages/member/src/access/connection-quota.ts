import type { LeaseId, ProtocolError } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { QuotaAccount } from './member-quotas.ts';

/** A standby connection behind a load balancer can reach the member that the client already uses. */
const maxPerSession = 2;

export interface QuotaClient {
  readonly caller: { readonly principal: string | null };
  readonly quota: QuotaAccount;
}

/**
 * Applies the quota of connections. A client that returns to a live session is outside it, because a refusal would cost
 * that client its locks. The quota of sessions bounds the number of such connections.
 */
export class ConnectionQuota<Client extends QuotaClient> {
  readonly #context: Pick<MemberContext, 'machine'>;
  readonly #refuse: (client: Client, refusal: ProtocolError) => void;
  /** The connections outside the quota, oldest first for each session. */
  readonly #bySession = new Map<LeaseId, readonly Client[]>();
  readonly #sessionOf = new WeakMap<Client, LeaseId>();

  constructor(context: Pick<MemberContext, 'machine'>, refuse: (client: Client, refusal: ProtocolError) => void) {
    this.#context = context;
    this.#refuse = refuse;
  }

  /** `session` is the first one that the client's hello names. Returns false if it has refused the client. */
  admit(client: Client, session: LeaseId | undefined): boolean {
    const { principal } = client.caller;
    const { machine } = this.#context;
    if (principal === null || session === undefined) return this.#count(client);
    if (machine.session(session) === null || machine.ownerOf(session) !== principal) return this.#count(client);
    const clients = [...(this.#bySession.get(session) ?? []), client];
    this.#bySession.set(session, clients);
    this.#sessionOf.set(client, session);
    if (clients.length > maxPerSession) this.#count(clients[0]!);
    return true;
  }

  /** Counts the connections whose session has ended. */
  sweep(): void {
    for (const [session, clients] of this.#bySession)
      if (this.#context.machine.session(session) === null) for (const client of clients) this.#count(client);
  }

  forget(client: Client): void {
    const session = this.#sessionOf.get(client);
    if (session === undefined) return;
    this.#sessionOf.delete(client);
    const others = this.#bySession.get(session)!.filter((other) => other !== client);
    if (others.length === 0) this.#bySession.delete(session);
    else this.#bySession.set(session, others);
  }

  #count(client: Client): boolean {
    this.forget(client);
    const refusal = client.quota.refusal();
    if (refusal === null) client.quota.use(1);
    else this.#refuse(client, refusal);
    return refusal === null;
  }
}
