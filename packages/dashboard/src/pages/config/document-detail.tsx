import type { Policy, Release } from '@conclave/config';
import { abbreviateSecrets, describeApprover, isOpen, type ReleaseRecord } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { MissingGrant } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Callout, Empty } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { choiceOf } from '../../router.ts';
import { drafts, startDraft } from '../keys/drafts.ts';
import { NotFound, ValueText } from '../keys/key-detail.tsx';
import { KeyEditor } from '../keys/key-editor.tsx';
import { KeyHistory } from '../keys/key-history.tsx';
import { KeyPanel } from '../keys/key-panel.tsx';
import { type LiveEntry, useEntry } from '../keys/queries.ts';
import { describeOpenRelease } from '../keys/saving.tsx';
import { detectView, formatValue } from '../keys/value.ts';
import type { Document } from './document.ts';
import { fromPolicy } from './policy-settings.ts';
import { LatestRelease, useReleaseStatus } from './release.tsx';
import { SecretFields } from './secret-fields.tsx';
import { useWarnings } from './warnings.tsx';

const sections = { value: 'Value', release: 'Release', policy: 'Policy', history: 'History' } as const;

type Section = keyof typeof sections;

const policyDeletion = {
  label: 'Delete policy',
  consequence: 'Any value can then be stored, and reaches all readers at once, without approval or steps.',
};

const documentDeletion = {
  label: 'Delete',
  consequence: 'If it has a policy, that stays for the next document of this name. To undo this, use its history.',
};

export function DocumentDetail({ document }: { readonly document: Document }): JSX.Element {
  const { key } = document;
  const [value, policyRecord, releaseRecord] = [useEntry(key), useEntry(document.policy), useEntry(document.release)];
  const entry = value?.entry ?? null;
  const policy = (policyRecord?.entry?.json() as Policy | undefined) ?? null;
  const release = (releaseRecord?.entry?.json() ?? null) as ReleaseRecord | null;
  const isReleased = release?.state === 'completed' && releaseRecord?.entry?.modRevision === entry?.modRevision;
  const recordRevisions = [policyRecord, releaseRecord].map((record) => record?.entry?.modRevision).join();
  const [section, setSection] = choiceOf('show', sections);
  const draft = drafts.value.get(key);
  const missing = missingGrant(document, section, policy);
  const status = useReleaseStatus(document, section === 'release' && missing === undefined ? releaseRecord : undefined);
  const [warnings, readings] = useWarnings(
    document,
    section === 'policy' || section === 'release' ? policy : null,
    section === 'policy',
  );
  const content = (): JSX.Element => {
    if (missing !== undefined) return <MissingGrant needs={`keys read ${missing}`} />;
    if (value === undefined) return <Loading />;
    if (section === 'history') return <KeyHistory name={key} entry={entry} recordRevisions={recordRevisions} />;
    if (section === 'policy') return <PolicyView name={document.policy} live={policyRecord} />;
    if (section === 'release')
      return <LatestRelease document={document} entry={entry} status={status.value} time={releaseRecord?.time} />;
    if (draft !== undefined) return <KeyEditor name={key} draft={draft} entry={entry} isJsonOnly />;
    return (
      <>
        <DocumentValue live={value} release={isReleased ? release : null} />
        <SecretFields document={document} entry={entry} policy={policy} />
      </>
    );
  };
  const editValue = (): void => {
    startDraft(key, entry);
    setSection('value');
  };
  const editPolicy = (): void => {
    const { schema, settings } = fromPolicy(policyRecord?.entry?.text() ?? '{}');
    startDraft(document.policy, policyRecord?.entry ?? null, schema, settings);
  };
  const edited =
    section === 'policy'
      ? {
          name: document.policy,
          live: policyRecord,
          edit: { label: 'Edit policy', start: editPolicy },
          deletion: policyDeletion,
        }
      : {
          name: key,
          live: value,
          edit: { label: 'Edit', start: editValue },
          deletion: section === 'value' ? documentDeletion : null,
        };
  return (
    <KeyPanel title={key} data={[status, ...readings]} {...edited}>
      <Segments label="Section" options={sections} value={section} onChange={setSection} />
      {section !== 'release' && isOpen(release) && !(section === 'value' && draft !== undefined) ? (
        <Callout tone="warn">{describeOpenRelease(release)} The document keeps its stable value until then.</Callout>
      ) : null}
      {section !== 'value' && value?.entry === null && !releaseRecord?.entry ? (
        <Callout tone="warn">There is no document {key}. To restore it, select a revision under History.</Callout>
      ) : null}
      {warnings}
      {content()}
    </KeyPanel>
  );
}

/** Returns the keys that a section needs and the user may not read, as a grant spells them. */
function missingGrant(document: Document, section: Section, policy: Policy | null): string | undefined {
  if (section !== 'policy' && section !== 'release') return undefined;
  if (!may.value.readKey(document.policy)) return document.policy;
  if (section === 'policy') return undefined;
  if (!may.value.readKey(document.release)) return document.release;
  return policy?.rollout === undefined || may.value.readPrefix(document.instances)
    ? undefined
    : `${document.instances}*`;
}

function PolicyView({ live, name }: { readonly name: string; readonly live: LiveEntry | undefined }): JSX.Element {
  if (live === undefined) return <Loading />;
  const { entry } = live;
  const draft = drafts.value.get(name);
  if (draft !== undefined) return <KeyEditor name={name} draft={draft} entry={entry} isJsonOnly />;
  if (entry === null) return <Empty title="No policy">Any value can be stored, and reaches all readers at once.</Empty>;
  const policy = entry.json() as Policy;
  const { allowedAuthors = [], approval, rollout, schema } = policy;
  return (
    <>
      <dl class="facts">
        <dt>Schema</dt>
        <dd>{schema === undefined ? 'any JSON' : 'JSON Schema'}</dd>
        <dt>Approval</dt>
        <dd>
          {approval === undefined ? 'not required' : `by ${describeApprover(policy)}`}
          {allowedAuthors.length === 0 ? null : <p class="muted">{allowedAuthors.join(', ')} may also propose.</p>}
        </dd>
        <dt>Rollout</dt>
        <dd>
          {rollout === undefined ? 'to all instances at once' : rollout.steps.join(', then ')}
          {rollout === undefined ? null : (
            <p class="muted">
              An instance passes after {formatDuration(rollout.bakeMs)}. The release rolls back if more than{' '}
              {rollout.maxFailedPercent}% fail.
            </p>
          )}
        </dd>
      </dl>
      <DocumentValue live={live} />
    </>
  );
}

export interface DocumentValueProps {
  readonly live: LiveEntry;
  /** The release whose completion wrote the value. The author of that write is the leader. */
  readonly release?: Release | null;
}

/** Shows a document or a policy with its latest change. The Keys page has its bytes and its lease. */
export function DocumentValue({ live, release }: DocumentValueProps): JSX.Element {
  const { entry, time } = live;
  const { author, reason } = release ?? live;
  if (entry === null) return <NotFound title="Document not found" author={author} />;
  return (
    <>
      <ValueText
        revision={entry.modRevision}
        text={abbreviateSecrets(formatValue(entry.value, detectView(entry.value)))}
      />
      <p class="muted byline">
        Changed {time === null ? null : <Ago timeMs={time.getTime()} />} in revision {formatCount(entry.modRevision)}
        {author === null ? null : ` by ${author}`}
        {release?.approver === undefined ? null : `, approved by ${release.approver}`}
        {reason === null ? null : `: ${reason}`}
      </p>
    </>
  );
}
