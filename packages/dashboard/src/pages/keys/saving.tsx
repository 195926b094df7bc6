import type { Entry, WriteOptions } from '@conclave/client';
import { pickCallOptions } from '@conclave/client/internal';
import type { Policy, Release, SetResult } from '@conclave/config';
import {
  describeApprover,
  isOpen,
  readStored,
  replaceDocument,
  requiresRelease,
  storePolicyAndEncrypt,
} from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import { signal } from '@preact/signals';
import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog, Conflict } from '../../change-dialog.tsx';
import { client, clientIn } from '../../cluster/connection.ts';
import { Callout, keepNotice, notify } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { describeKey } from '../../design/wording.ts';
import { navigate } from '../../router.ts';
import { documentAt } from '../config/document.ts';
import { Diff } from './diff.tsx';
import { parseKey, textOfName } from './key-name.ts';
import { useEntry } from './queries.ts';

export const changedMeanwhile = 'Someone else has just changed this. Nothing was written.';

export interface Saving {
  readonly isManaged: boolean;
  /** Whether an open release must end first, or the user must look at a change of the policy. */
  readonly isBlocked: boolean;
  /** Says why saving is blocked. Place it above a form, so that the user sees it before typing. */
  readonly warning: ComponentChildren;
  /** The label of the button that saves. */
  readonly action: string;
  /** Says that saving proposes a release, and lets an owner skip it. */
  readonly notice: ComponentChildren;
  /** Replaces `base` with `value`, or proposes to. Throws if the key has changed since `base`. */
  readonly save: (base: Entry | null, value: Uint8Array, options: WriteOptions) => Promise<void>;
}

/** Saves values as `conclave config set` does. `verb` names the action where the key needs no release. */
export function useSaving(name: string, verb: string): Saving {
  const policyName = documentAt(name)?.policy ?? null;
  const stored = useEntry(policyName)?.entry;
  const policy = (stored?.json() as Policy | undefined) ?? null;
  const accepted = useMemo(() => signal(stored), [stored === undefined]);
  const hasNewPolicy = accepted.value?.modRevision !== stored?.modRevision;
  const isLoading = policyName !== null && stored === undefined && may.value.readKey(policyName);
  const record = useEntry(documentAt(name)?.release ?? null)?.entry;
  const release = useMemo(() => (record?.json() ?? null) as Release | null, [record]);
  const [isChecked, setChecked] = useState(false);
  const needsRelease = requiresRelease(policy);
  const force = needsRelease && isChecked;
  const isBlocked = (isOpen(release) && !force) || hasNewPolicy || isLoading;
  const save: Saving['save'] = async (base, value, options) => {
    const result = await write(name, base, value, options, {
      force,
      ifPolicy: stored === null ? 0 : stored?.modRevision,
    });
    if (!result.ok) throw new Error(changedMeanwhile);
    const isProposed = result.proposed.length > 0;
    notify(
      isProposed
        ? `Proposed a release of ${name}.`
        : `Saved ${describeKey(name)} at revision ${formatCount(result.revision)}.`,
    );
    if (isProposed) navigate('config', { key: name, show: 'release' });
  };
  const notice = needsRelease && (
    <Callout tone={force ? 'warn' : 'plain'}>
      <p>{force ? 'Every instance gets this value at once.' : describeRelease(policy ?? {})}</p>
      {policyName !== null && may.value.writeKey(policyName) ? (
        <label class="check force">
          <input type="checkbox" checked={force} onChange={() => setChecked(!force)} />
          Emergency: skip approval and steps, and roll back any open release
        </label>
      ) : null}
    </Callout>
  );
  return {
    isManaged: policy !== null,
    isBlocked,
    warning: hasNewPolicy ? (
      <Conflict
        diff={{ before: accepted.value?.value ?? null, after: stored?.value ?? null }}
        onAccept={() => (accepted.value = stored)}
      >
        This is the policy of {name}.
      </Conflict>
    ) : (
      isOpen(release) && <Callout tone="warn">{describeOpenRelease(release)}</Callout>
    ),
    action: force ? 'Force now' : needsRelease ? 'Propose' : verb,
    notice,
    save,
  };
}

/** Saves the policy at the key `name`, as `conclave config schema --encrypt` does. */
export async function saveAndEncrypt(
  name: string,
  ...[base, value, options]: Parameters<Saving['save']>
): Promise<void> {
  const key = textOfName(name).slice(configKeys.policy.length);
  const stored = await readStored(client, key, pickCallOptions(options));
  const isCurrent = stored.revisions.policy === (base?.modRevision ?? 0);
  const result = isCurrent
    ? await storePolicyAndEncrypt(client, stored, new TextDecoder().decode(value), options)
    : null;
  if (result === null) throw new Error(changedMeanwhile);
  notify(`Saved the policy of ${key} at revision ${formatCount(result.revision)}.`);
  const text = `The history and backups still have ${result.exposed.join(', ')} of ${key} in plain text. Change those secrets.`;
  if (result.exposed.length > 0) keepNotice(signal({ tone: 'warn', text }));
}

export function describeOpenRelease(release: Release | null): string {
  return `A release by ${release?.author ?? 'someone'} is open. You can propose another change once it has ended.`;
}

function describeRelease(policy: Policy): string {
  const { approval, rollout } = policy;
  const parts = [
    approval === undefined ? [] : `needs approval by ${describeApprover(policy)}`,
    rollout === undefined ? [] : `rolls out to ${rollout.steps.join(', then ')}`,
  ];
  return `This proposes a release, which ${parts.flat().join(' and ')}.`;
}

async function write(
  name: string,
  base: Entry | null,
  value: Uint8Array,
  options: WriteOptions,
  settings: { readonly force: boolean; readonly ifPolicy: number | undefined },
): Promise<SetResult> {
  const document = documentAt(name);
  if (document !== null)
    return replaceDocument(clientIn(document.namespace), document.name, base, value, { ...options, ...settings });
  const lease = base === null || base.lease === null ? {} : { lease: base.lease };
  const result = await client.put(parseKey(name), value, { ...options, ...lease, ifRevision: base?.modRevision ?? 0 });
  return result.ok ? { ok: true, revision: result.revision, proposed: [] } : result;
}

export interface RestoreDialogProps {
  readonly name: string;
  readonly entry: Entry | null;
  readonly older: Entry;
  readonly onClose: () => void;
}

/** Shows how an older value differs from the entry, and restores it once the user confirms. */
export function RestoreDialog({ entry, name, older, onClose }: RestoreDialogProps): JSX.Element {
  const { action, isBlocked, notice, save, warning } = useSaving(name, 'Restore');
  const reason = `rollback to revision ${older.modRevision}`;
  return (
    <ChangeDialog
      target={name}
      title={`Restore this value of ${name}?`}
      // A deleted document returns without a release.
      action={entry === null ? 'Restore' : action}
      basis={entry?.value ?? null}
      disabled={isBlocked}
      change={async (options) => save(entry, older.value, { reason, ...options, emergency: 'rollback' })}
      onClose={onClose}
    >
      {warning}
      <p>This writes a new revision. The current value stays in the history.</p>
      {documentAt(name) === null ? null : <p>The policy stays as it is.</p>}
      <Diff before={entry?.value ?? null} after={older.value} />
      {entry === null ? null : notice}
    </ChangeDialog>
  );
}
