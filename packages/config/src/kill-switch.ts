import { type Client, ConclaveError, type Revision, type TxnStep, type WriteOptions } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  beginCall,
  check,
  pickCallOptions,
  shortText,
  suggestName,
  unwrap,
  writeRules,
} from '@conclave/client/internal';
import { limits, utf8Length } from '@conclave/protocol';
import { untilCommittedPastReleases } from './conflicts.ts';
import { flagsOf, losesFalse, withFlagOff } from './flags/flags.ts';
import { completionBytes, configLimits, isOpen, type Policy, type ReleaseRecord, releaseKey } from './records.ts';
import { endOpenRelease } from './releases.ts';
import { isAt, keyOf, readReleased, readStored, recordsUnchanged, type StoredDocument } from './stored-document.ts';

/** The result of `switchOffFlag`. */
export interface SwitchOffResult {
  /** The revision of the write. If nothing changed, the document's `modRevision`. */
  readonly revision: Revision;
  /** `false` if this repeats the document's latest kill switch, so nothing was written. */
  readonly changed: boolean;
  /** Whether the document has an open release, in which the flag is now off too. */
  readonly amended: boolean;
  /** The whole keys of the documents whose open release had to end, because it could not keep the flag off. */
  readonly ended: readonly string[];
}

/**
 * Switches a feature flag off at once, without approval or steps. A flag with a variant `false` then gives everyone
 * `false`, and keeps its rules. Any other flag is disabled. No rollback switches it on, even if it was already off.
 *
 * An open release stays open and keeps its approval, but has the flag off too. If it was rolling, it starts again from
 * its first step. It ends instead if it removes the flag's variant `false`, or has no room for the change.
 *
 * This needs the grants of an editor, and works when disks or quotas are full.
 * @throws `NOT_FOUND` if neither the document nor its open release has the flag.
 * @throws `POLICY_VIOLATION` if the document lacks the schema `flagd`, or its policy sets `killSwitch: false`.
 */
export async function switchOffFlag(
  client: Client,
  name: string,
  flag: string,
  options: WriteOptions = {},
): Promise<SwitchOffResult> {
  check('flag', flag, shortText(configLimits.maxFlagNameBytes));
  const checked = beginCall(client, options, writeRules);
  const { author, root } = unwrap(client);
  const key = keyOf(client, name);
  const { principal } = await whoami(root, pickCallOptions(checked));
  return untilCommittedPastReleases(client, checked, async (call, ended) => {
    const stored = await readStored(root, key, pickCallOptions(call));
    const { policy, release, revisions, text } = stored;
    if (text === null) throw new ConclaveError('NOT_FOUND', `${key} does not exist`);
    const problem = whyNoKillSwitch(key, policy);
    if (problem !== null)
      throw new ConclaveError('POLICY_VIOLATION', problem, { details: { rule: 'kill-switch', path: '', key } });
    const candidate = isOpen(release) ? release?.text : undefined;
    const [value, amendment] = [withFlagOff(text, flag), candidate === undefined ? null : withFlagOff(candidate, flag)];
    if (value === null && amendment === null) {
      // The flag existed only in the release that has just ended.
      if (ended.length > 0) return { revision: revisions.release, changed: true, amended: false, ended };
      const suggestion = suggestName(flag, [...flagsOf(text).keys()]);
      throw new ConclaveError('NOT_FOUND', `${key} has no flag ${flag}${suggestion}`);
    }
    const amended = candidate !== undefined;
    if ((value ?? text) === text && isLatestKillSwitch(stored, flag))
      return { revision: revisions.text, changed: false, amended: false, ended };
    const documents = amended ? await readReleased(root, stored, pickCallOptions(call)) : [stored];
    const recordOf = (other: StoredDocument): object => {
      if (!amended) return completedAtOnce(stored, flag, principal ?? author, call.reason ?? null);
      const restarted = restart(other.release as ReleaseRecord);
      return other === stored ? { ...restarted, text: amendment ?? candidate, switchedOff: flag } : restarted;
    };
    const records = documents.map((other) => ({ put: releaseKey(other.key), value: JSON.stringify(recordOf(other)) }));
    const texts = documents.map((other) => (other === stored ? (value ?? text) : other.text));
    if (amended && (losesFalse(flagsOf(text).get(flag), flagsOf(candidate).get(flag)) || !fits(records, texts))) {
      ended.push(...(await endOpenRelease(client, name, stored, 'it cannot keep a switched-off flag off', call)));
      return null;
    }
    const then: TxnStep[] = [{ put: key, value: value ?? text }, ...records];
    const unchanged = [isAt(key, revisions.text), ...documents.flatMap(recordsUnchanged)];
    const { ok, revision } = await root.txn({ if: unchanged, then }, { ...call, emergency: 'kill-switch' });
    return ok ? { revision, changed: true, amended, ended } : null;
  });
}

/** Returns why the flags of a document cannot be switched off at once, or `null` if the policy allows it. */
export function whyNoKillSwitch(key: string, policy: Policy | null): string | null {
  if (policy?.schema !== 'flagd') return `${key} has no kill switch, because its schema is not flagd`;
  return policy.killSwitch === false ? `the policy of ${key} forbids the kill switch: propose the change` : null;
}

function isLatestKillSwitch({ release, revisions }: StoredDocument, flag: string): boolean {
  const isLive = release?.state === 'completed' && revisions.release === revisions.text;
  return release?.switchedOff === flag && (isOpen(release) || isLive);
}

/** Returns whether a release with these records could still replace the stable `texts` in one write. */
function fits(records: readonly { readonly value: string }[], texts: readonly (string | null)[]): boolean {
  const bytes = records.reduce((sum, { value }, i) => sum + completionBytes(utf8Length(value), texts[i] ?? null), 0);
  return bytes <= limits.maxValueBytes;
}

/** Instances that passed have tried another candidate, so a rolling release must earn its steps again. */
function restart({ id: _id, step: _step, switchedOff: _flag, ...record }: ReleaseRecord): ReleaseRecord {
  return { ...record, state: 'proposed' };
}

function completedAtOnce(
  { key, text }: StoredDocument,
  switchedOff: string,
  author: string | null,
  reason: string | null,
): ReleaseRecord {
  return {
    state: 'completed',
    documents: [key],
    text: text ?? '',
    author,
    reason,
    emergency: 'kill-switch',
    switchedOff,
  };
}
