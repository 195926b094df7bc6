// R8: a kill switch skips approval, so it must do nothing but switch one flag off.
import { isOpen, whyNoKillSwitch } from '@conclave/config/internal';
import { bytesOf, type DocumentChanges, documentText } from './changes.ts';
import { violation } from './violation.ts';

/** A value that must equal `before` with `flag` switched off. */
export interface Switched {
  readonly flag: string;
  readonly before: string;
  readonly value: Uint8Array;
  /** Set if the kill switch changes no value. One of these texts must have the flag. */
  readonly unchanged?: readonly string[];
}

/**
 * Checks one document of a write that claims to be a kill switch. Returns the values that the validator must compare,
 * because parsing them could hold up the member.
 */
export function checkKillSwitch({ document, key, policy, release }: DocumentChanges): Switched[] {
  const refuse = (problem: string): Error => violation('kill-switch', key, `a kill switch of ${key} ${problem}`);
  if (policy.isWritten) throw refuse('must not write the policy');
  if (!release.isWritten || release.after === null) throw refuse('must write the release too');
  if (!document.isWritten) return [];
  const forbidden = whyNoKillSwitch(key, policy.after);
  if (forbidden !== null) throw violation('kill-switch', key, forbidden);
  const [before, flag] = [documentText(document.before), release.after.switchedOff];
  if (before === null || document.after === null || flag === undefined)
    throw refuse('must name a flag of an existing document');
  const switched = [{ flag, before, value: document.after }];
  if (release.before !== null && isOpen(release.after))
    switched.push({ flag, before: release.before.text, value: bytesOf(release.after.text) });
  if (switched.some((item) => item.before !== documentText(item.value))) return switched;
  const unchanged = isOpen(release.before) ? [before, release.after.text] : [before];
  return switched.map((item) => ({ ...item, unchanged }));
}
