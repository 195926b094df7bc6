import { type Client, ConclaveError, type Revision, type TxnStep, type WriteOptions } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  beginCall,
  check,
  checkArgumentCount,
  pickCallOptions,
  shortText,
  suggestName,
  unwrap,
  writeRules,
} from '@conclave/client/internal';
import { limits, utf8Length } from '@conclave/protocol';
import { flagsOf, losesFalse, withFlagOff } from './flags/flags.ts';
import { completionBytes, configLimits, isOpen, type Policy, type ReleaseRecord, releaseKey } from './records.ts';
import { isAt, keyOf, readReleased, readStored, recordsUnchanged, type StoredDocument } from './stored-document.ts';
import { supersede, untilSuperseded } from './supersede.ts';
import { replacedBy } from './transition.ts';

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
  checkArgumentCount('switchOffFlag', arguments, 4);
  check('flag', flag, shortText(configLimits.maxFlagNameBytes));
  const checked = beginCall(client, options, writeRules);
  const { author, root } = unwrap(client);
  const key = keyOf(client, name);
  const { principal } = await whoami(root, pickCallOptions(checked));
  return untilSuperseded(client, checked, async (call, ended) => {
    const stored = await readStored(root, key, pickCallOptions(call));
    const { policy, release, revisions, text } = stored;
    if (text === null) throw new ConclaveError('NOT_FOUND', `${key} does not exist`);
    const problem = whyNoKillSwitch(key, policy);
    if (problem !== null)
      throw new ConclaveError('POLICY_VIOLATION', problem, { details: { rule: 'kill-switch', path: '', key } });
    const candidate = isOpen(release) ? release?.text : undefined;
    const [value, amendment] = [withFlagOff(text, flag), candidate === undefined ? null : withFlagOff(candidate, flag)];
    if (value === null && amendment === null) {
      const suggestion = suggestName(flag, [...flagsOf(text).keys()]);
      throw new ConclaveError('NOT_FOUND', `${key} has no flag ${flag}${suggestion}`);
    }
    if ((value ?? text) === text && isLatestKillSwitch(stored, flag))
      return { revision: revisions.text, changed: false, amended: false, ended };
    const documents = candidate === undefined ? [stored] : await readReleased(root, stored, pickCallOptions(call));
    const putEach = (recordOf: (other: StoredDocument) => object) =>
      documents.map((other) => {
        const record = { ...recordOf(other), switchedOff: other === stored ? flag : undefined };
        return { put: releaseKey(other.key), value: JSON.stringify(record) };
      });
    const commit = async (records: readonly TxnStep[], amended: boolean): Promise<SwitchOffResult | null> => {
      const unchanged = [isAt(key, revisions.text), ...documents.flatMap(recordsUnchanged)];
      const request = { if: unchanged, then: [{ put: key, value: value ?? text }, ...records] };
      const write: WriteOptions = { ...call, emergency: 'kill-switch' };
      const revision = await supersede(root, amended ? [] : [stored], request, write, ended);
      return revision === null ? null : { revision, changed: true, amended, ended };
    };
    if (candidate === undefined) {
      const completed = putEach(() => completedAtOnce(stored, principal ?? author, call.reason ?? null));
      return commit(completed, false);
    }
    const restarted = putEach((other) => {
      const record = other.release as ReleaseRecord;
      return restart(other === stored ? { ...record, text: amendment ?? candidate } : record);
    });
    const texts = documents.map((other) => (other === stored ? (value ?? text) : other.text));
    if (!losesFalse(flagsOf(text).get(flag), flagsOf(candidate).get(flag)) && fits(restarted, texts))
      return commit(restarted, true);
    const stopped = putEach((other) => ({ ...other.release, ...replacedBy('kill switch') }));
    return commit(stopped, false);
  });
}

/** Returns why the flags of a document cannot be switched off at once, or `null` if the policy allows it. */
export function whyNoKillSwitch(key: string, policy: Policy | null): string | null {
  if (policy?.schema !== 'flagd') return `${key} has no kill switch, because its schema is not flagd`;
  return policy.killSwitch === false ? `the policy of ${key} forbids the kill switch: propose the change` : null;
}

function isLatestKillSwitch({ release, revisions }: StoredDocument, flag: string): boolean {
  return release?.switchedOff === flag && (isOpen(release) || revisions.release === revisions.text);
}

/** Returns whether a release with these records could still replace the stable `texts` in one write. */
function fits(records: readonly { readonly value: string }[], texts: readonly (string | null)[]): boolean {
  const bytes = records.reduce((sum, { value }, i) => sum + completionBytes(utf8Length(value), texts[i] ?? null), 0);
  return bytes <= limits.maxValueBytes;
}

/** Instances that passed have tried another candidate, so a rolling release must earn its steps again. */
function restart({ id: _id, step: _step, ...record }: ReleaseRecord): ReleaseRecord {
  return { ...record, state: 'proposed' };
}

function completedAtOnce({ key, text }: StoredDocument, author: string | null, reason: string | null): ReleaseRecord {
  return {
    state: 'completed',
    documents: [key],
    text: text ?? '',
    author,
    reason,
    emergency: 'kill-switch',
  };
}
