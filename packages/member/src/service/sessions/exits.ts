import { type Exiting, isMutationEnabled, type LeaseId, type SessionExit, wireLimits } from '@conclave/protocol';
import type { MemberContext } from '../../component.ts';
import type { ServiceClient } from '../service-client.ts';
import type { WritePipeline } from '../writes/write-pipeline.ts';

/**
 * Ends the sessions of a process that has said that it is exiting, once its connection has closed too. A closed
 * connection alone proves nothing. If the command is lost, the sessions expire as usual.
 */
export class Exits {
  readonly #context: MemberContext;
  readonly #writes: Pick<WritePipeline, 'proposeNote'>;
  readonly #byClient = new Map<ServiceClient, SessionExit[]>();
  /** The sessions in `#byClient`. Naming one on many connections must not multiply the log entries. */
  readonly #sessions = new Set<LeaseId>();

  constructor(context: MemberContext, writes: Pick<WritePipeline, 'proposeNote'>) {
    this.#context = context;
    this.#writes = writes;
  }

  /** Takes the sessions whose secrets the caller has checked. */
  add(client: ServiceClient, { explanation, sessions }: Exiting): void {
    if (!isMutationEnabled('sessionExit', this.#context.machine.level)) return;
    for (const { session } of sessions) {
      const exits = this.#byClient.getOrInsert(client, []);
      if (this.#sessions.has(session) || exits.length === wireLimits.maxSessionsPerConnection) continue;
      this.#sessions.add(session);
      exits.push({ type: 'sessionExit', session, explanation });
    }
  }

  clientClosed(client: ServiceClient): void {
    for (const exit of this.#byClient.get(client) ?? []) {
      this.#sessions.delete(exit.session);
      this.#writes.proposeNote(exit);
    }
    this.#byClient.delete(client);
  }
}
