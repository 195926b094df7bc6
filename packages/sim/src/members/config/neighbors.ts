import { type Client, ConclaveError } from '@conclave/client';
import { setCluster } from '@conclave/client/admin';
import { perform, setNamespace } from '@conclave/client/internal';
import { assertInvariant } from '../../violation.ts';
import type { ClientProcess } from '../client-process.ts';
import { isExpected } from '../expected-codes.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** The churning namespace uses this up in every round. The quiet one has one change in a round, and stays below it. */
const extendedChanges = 64;
const roundMs = 300;
const [quiet, churning] = ['quiet/', 'churning/'];
const documentOf = (namespace: string, index = 0): string => `${namespace}config/${index}`;

/** Two namespaces, one of which churns. The other keeps every old value, unless an operator compacts it. */
export class Neighbors implements MemberObserver {
  readonly name = 'history is kept by owner';
  readonly #counts: { historiesThatOutlivedChurn: number };
  /** The values of the quiet document, oldest first. */
  readonly #written: { readonly revision: number; readonly value: string | null }[] = [];
  #compactedByOperator = 0;
  #isSetUp = false;
  #isStopped = false;

  constructor(admin: ClientProcess, counts: { historiesThatOutlivedChurn: number }) {
    this.#counts = counts;
    admin.process.spawn(async () => {
      const client = await admin.client();
      for (let round = 1; round < extendedChanges && !this.#isStopped; round++) {
        await this.#runRound(client, round).catch((error: unknown) => {
          if (!ConclaveError.is(error) || !isExpected(error)) throw error;
        });
        await admin.process.sleep(roundMs);
      }
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  onApply({ applied: { revision }, changes, command }: AppliedCommand): void {
    for (const { key, value } of changes) if (key === documentOf(quiet)) this.#written.push({ revision, value });
    if (command?.operation.type === 'compact' && !command.operation.keepExtended)
      this.#compactedByOperator = Math.max(this.#compactedByOperator, command.operation.revision);
  }

  async #runRound(client: Client, round: number): Promise<void> {
    if (!this.#isSetUp) {
      const created = [quiet, churning].map(async (namespace) =>
        setNamespace(client, namespace, namespace.slice(0, -1)),
      );
      await Promise.all([...created, setCluster(client, { extendedChanges })]);
      this.#isSetUp = true;
    }
    const churn = Array.from({ length: extendedChanges }, (_, i) => ({ put: documentOf(churning, i), value: '' }));
    const { revision } = await client.txn({ then: [{ put: documentOf(quiet), value: `round ${round}` }, ...churn] });
    await perform(client, { type: 'compact', revision, keepExtended: true });
    await this.#checkOldest(client);
  }

  async #checkOldest(client: Client): Promise<void> {
    const oldest = this.#written.find(({ revision }) => revision >= this.#compactedByOperator);
    if (oldest === undefined) return;
    const { revision, value } = oldest;
    const [kept, churned] = await Promise.all([quiet, churning].map(async (name) => readAt(client, name, revision)));
    if (revision < this.#compactedByOperator) return;
    assertInvariant(kept === value, this.name, () => `${quiet} had ${value} at revision ${revision}, but now ${kept}`);
    if (churned === 'compacted') this.#counts.historiesThatOutlivedChurn++;
  }
}

async function readAt(client: Client, namespace: string, revision: number): Promise<string> {
  try {
    return (await client.get(documentOf(namespace), { revision }))?.text() ?? 'nothing';
  } catch (error) {
    if (ConclaveError.is(error, 'COMPACTED')) return 'compacted';
    throw error;
  }
}
