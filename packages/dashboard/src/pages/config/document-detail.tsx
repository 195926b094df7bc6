import type { Policy } from '@conclave/config';
import { describeApprover, isOpen, type ReleaseRecord } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Loading } from '../../connection-status.tsx';
import { BackLink, Segments } from '../../design/controls.tsx';
import { Callout, Empty } from '../../design/feedback.tsx';
import { formatDuration } from '../../design/format.ts';
import { hrefTo, navigate, route } from '../../router.ts';
import { drafts, startDraft } from '../keys/drafts.ts';
import { KeyEditor } from '../keys/key-editor.tsx';
import { KeyHistory } from '../keys/key-history.tsx';
import { type LiveEntry, useEntry } from '../keys/queries.ts';
import { describeOpenRelease } from '../keys/saving.tsx';
import type { Document } from './document.ts';
import { DocumentValue } from './document-value.tsx';
import { RejectingInstances } from './instances.tsx';
import { PolicyNames } from './policy-names.tsx';
import { LatestRelease } from './release.tsx';
import { SecretFields } from './secret-fields.tsx';

const sections = { value: 'Value', release: 'Release', policy: 'Policy', history: 'History' } as const;

type Section = keyof typeof sections;

export function DocumentDetail({ document }: { readonly document: Document }): JSX.Element {
  const { key } = document;
  const [value, policyRecord, releaseRecord] = [useEntry(key), useEntry(document.policy), useEntry(document.release)];
  const entry = value?.entry ?? null;
  const policy = (policyRecord?.entry?.json() as Policy | undefined) ?? null;
  const release = (releaseRecord?.entry?.json() ?? null) as ReleaseRecord | null;
  const isReleased = release?.state === 'completed' && releaseRecord?.entry?.modRevision === entry?.modRevision;
  const recordRevisions = [policyRecord, releaseRecord].map((record) => record?.entry?.modRevision).join();
  const { show = '' } = route.value.query;
  const section = Object.hasOwn(sections, show) ? (show as Section) : 'value';
  const draft = drafts.value.get(key);
  const content = (): JSX.Element => {
    const missing = missingGrant(document, section, policy);
    if (missing !== undefined) return <NoPermission needs={`keys read ${missing}`} />;
    if (value === undefined) return <Loading />;
    if (section === 'history') return <KeyHistory name={key} entry={entry} recordRevisions={recordRevisions} />;
    if (section === 'policy') return <PolicyView name={document.policy} live={policyRecord} />;
    if (section === 'release') return <LatestRelease document={document} entry={entry} record={releaseRecord} />;
    if (draft !== undefined) return <KeyEditor name={key} draft={draft} entry={entry} isJsonOnly />;
    return (
      <>
        <DocumentValue live={value} release={isReleased ? release : null} />
        <SecretFields document={document} entry={entry} policy={policy} />
      </>
    );
  };
  const edited = section === 'policy' ? { name: document.policy, live: policyRecord } : { name: key, live: value };
  const edit = (): void => {
    startDraft(edited.name, edited.live?.entry ?? null);
    if (section !== 'policy') navigate('config', { key });
  };
  return (
    <section class="panel" aria-labelledby="document">
      <header>
        <BackLink href={hrefTo('config')} />
        <h2 id="document" class="mono key-title">
          {key}
        </h2>
        {may.value.writeKey(key) && may.value.writeKey(edited.name) ? (
          <button
            type="button"
            class="button"
            disabled={edited.live === undefined || drafts.value.has(edited.name)}
            onClick={edit}
          >
            {section === 'policy' ? 'Edit policy' : 'Edit'}
          </button>
        ) : (
          <span class="badge">Read-only</span>
        )}
      </header>
      <div class="body stack">
        <Segments
          label="Section"
          options={sections}
          value={section}
          onChange={(next) => navigate('config', { key, show: next })}
        />
        {section !== 'release' && isOpen(release) && !(section === 'value' && draft !== undefined) ? (
          <Callout tone="warn">{describeOpenRelease(release)} The document keeps its stable value until then.</Callout>
        ) : null}
        {section !== 'value' && value?.entry === null && !releaseRecord?.entry ? (
          <Callout tone="warn">There is no document {key}.</Callout>
        ) : null}
        {policy !== null && (section === 'policy' || section === 'release') ? (
          <PolicyNames document={document} policy={policy} isVerbose={section === 'policy'} />
        ) : null}
        {may.value.readPrefix(document.instances) ? <RejectingInstances document={document} /> : null}
        {content()}
      </div>
    </section>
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

const examplePolicy = `{
  "schema": { "type": "object" },
  "approval": "reviewer",
  "rollout": { "steps": ["tier=canary", "25%", "100%"], "bakeMs": 60000, "maxFailedPercent": 5 }
}`;

/** A policy is edited as the JSON that `conclave config export` writes. */
function PolicyView({ live, name }: { readonly name: string; readonly live: LiveEntry | undefined }): JSX.Element {
  if (live === undefined) return <Loading />;
  const { entry } = live;
  const draft = drafts.value.get(name);
  if (draft !== undefined) {
    return (
      <>
        <p class="muted">Each field is optional.</p>
        <pre class="muted">{examplePolicy}</pre>
        <KeyEditor name={name} draft={draft} entry={entry} isJsonOnly />
      </>
    );
  }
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
