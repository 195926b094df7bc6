// Writes the new documents and policies of `config apply` with few transactions.
import { ConclaveError, type TxnCompare } from '@conclave/client';
import { limits } from '@conclave/protocol';
import { NegativeResult } from '../../exit.ts';

/** The write of a new document, of a policy, or of both. */
export interface Step {
  readonly name: string;
  readonly if: readonly TxnCompare[];
  readonly then: readonly { readonly put: string; readonly value: string }[];
  /** What a member reads to review the step. */
  readonly bytes: number;
}

type Txn = (request: Pick<Step, 'if' | 'then'>) => Promise<{ readonly ok: boolean }>;

/** With a usual schema, a member validates this much in about a second. */
const maxBatchBytes = 1_048_576;

export async function writeInBatches(steps: readonly Step[], txn: Txn): Promise<void> {
  for (const batch of toBatches(steps)) await writeSteps(batch, txn);
}

function toBatches(steps: readonly Step[]): Step[][] {
  const batches: Step[][] = [];
  let bytes = 0;
  for (const step of steps) {
    const batch = batches.at(-1);
    bytes += step.bytes;
    if (batch !== undefined && batch.length < limits.maxManagedDocuments && bytes <= maxBatchBytes) batch.push(step);
    else {
      batches.push([step]);
      ({ bytes } = step);
    }
  }
  return batches;
}

/**
 * Writes the steps with one transaction. If that has no effect, this writes them one by one, so that it stops at
 * the document that is to blame, with that document's error.
 */
async function writeSteps(steps: readonly Step[], txn: Txn): Promise<void> {
  const request = { if: steps.flatMap((step) => step.if), then: steps.flatMap((step) => step.then) };
  try {
    if ((await txn(request)).ok) return;
  } catch (error) {
    // A slow schema can make the review of a batch outlast --timeout, although that of each document does not.
    const mayRepeat = ConclaveError.is(error) && error.outcome !== 'unknown';
    if (!mayRepeat || steps.length === 1) throw error;
  }
  if (steps.length === 1) throw outdated(steps[0]!.name);
  for (const step of steps) await writeSteps([step], txn);
}

export function outdated(name: string): NegativeResult {
  return new NegativeResult(`${name} has changed since the plan, so the rest was not applied: run the command again`);
}
