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
import { untilCommitted } from './conflicts.ts';
import { flagsOf, withFlagOff } from './flags/flags.ts';
import { configLimits, isOpen, type Policy, type ReleaseRecord, releaseKey } from './records.ts';
import { isAt, keyOf, readReleased, readStored, recordsUnchanged, type StoredDocument } from './stored-document.ts';

/** The result of `switchOffFlag`. */
export interface SwitchOffResult {
  /** The revision of the write. If nothing changed, the document's `modRevision`. */
  readonly revision: Revision;
  /** `false` if the flag was already off, also in any open release, so nothing was written. */
  readonly changed: boolean;
  /** Whether the document has an open release, in which the flag is now off too. */
  readonly amended: boolean;
}

/**
 * Switches a feature flag off at once, without approval or steps. A flag with a variant `false` then gives everyone
 * `false`, and keeps its rules. Any other flag is disabled.
 *
 * An open release stays open and keeps its approval, but has the flag off too. If it was rolling, it starts again from
 * its first step. This needs the grants of an editor, and works when disks or quotas are full.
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
  return untilCommitted(client, checked, async (call) => {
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
    if ((value ?? text) === text && (amendment ?? candidate) === candidate)
      return { revision: revisions.text, changed: false, amended: false };
    const amended = candidate !== undefined;
    const documents = amended ? await readReleased(root, stored, pickCallOptions(call)) : [stored];
    const recordOf = (other: StoredDocument): object => {
      if (!amended) return completedAtOnce(stored, flag, principal ?? author, call.reason ?? null);
      const restarted = restart(other.release as ReleaseRecord);
      return other === stored ? { ...restarted, text: amendment ?? candidate, switchedOff: flag } : restarted;
    };
    const then: TxnStep[] = [
      { put: key, value: value ?? text },
      ...documents.map((other) => ({ put: releaseKey(other.key), value: JSON.stringify(recordOf(other)) })),
    ];
    const unchanged = [isAt(key, revisions.text), ...documents.flatMap(recordsUnchanged)];
    const { ok, revision } = await root.txn({ if: unchanged, then }, { ...call, emergency: 'kill-switch' });
    return ok ? { revision, changed: true, amended } : null;
  });
}

/** Returns why the flags of a document cannot be switched off at once, or `null` if the policy allows it. */
export function whyNoKillSwitch(key: string, policy: Policy | null): string | null {
  if (policy?.schema !== 'flagd') return `${key} has no kill switch, because its schema is not flagd`;
  return policy.killSwitch === false ? `the policy of ${key} forbids the kill switch: propose the change` : null;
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
