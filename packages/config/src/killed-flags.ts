import type { CallOptions, Client } from '@conclave/client';
import type { KeyRevision } from '@conclave/client/history';
import { readChanges } from './document-history.ts';
import { describeFlagChanges } from './flags/flag-changes.ts';
import { withFlagOff } from './flags/flags.ts';

/** A flag that has been off since its kill switch, with the origin of that write. */
export interface KilledFlag extends Pick<KeyRevision, 'author' | 'reason' | 'revision'> {
  readonly flag: string;
}

/** The search compares whole documents, and a flag that was never on would take it back to the flag's creation. */
const maxSearchedChanges = 200;

/** Returns the flags that have been off since a kill switch, and that replacing `stable` with `text` switches on. */
export async function findRevivedFlags(
  root: Client,
  key: string,
  stable: string,
  text: string,
  options: CallOptions,
): Promise<KilledFlag[]> {
  const isRevived = (flag: string): boolean => isOff(stable, flag) && (withFlagOff(text, flag) ?? text) !== text;
  const pending = new Set(changedFlags(stable, text).filter(isRevived));
  if (pending.size === 0) return [];
  const killed: KilledFlag[] = [];
  let searched = 0;
  for await (const { author, emergency, entry, previous, reason, revision } of readChanges(root, key, options)) {
    if (entry === null || previous === null) break;
    for (const flag of changedFlags(previous.text(), entry.text())) {
      if (!pending.has(flag) || isOff(previous.text(), flag)) continue;
      pending.delete(flag);
      if (emergency === 'kill-switch') killed.push({ flag, author, reason, revision });
    }
    if (pending.size === 0 || ++searched === maxSearchedChanges) break;
  }
  return killed;
}

function changedFlags(before: string, after: string): string[] {
  return describeFlagChanges(before, after).map(({ name }) => name);
}

function isOff(text: string, flag: string): boolean {
  return withFlagOff(text, flag) === text;
}
