import type { Entry } from '@conclave/client';
import type { Policy } from '@conclave/config';
import { encryptSecret, isEncryptedFor, secretsIn, withoutLineEnd, withString } from '@conclave/config/internal';
import { configKeys, secretPaths } from '@conclave/formats';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog, type ChangeOptions } from '../../change-dialog.tsx';
import { ActionButton, Field } from '../../design/controls.tsx';
import { Callout } from '../../design/feedback.tsx';
import { useSaving } from '../keys/saving.tsx';
import type { Document } from './document.ts';

interface SecretFieldsProps {
  readonly document: Document;
  readonly entry: Entry | null;
  readonly policy: Policy | null;
}

/** Lists the secret fields of a document, and lets an editor set them. */
export function SecretFields(props: SecretFieldsProps): JSX.Element {
  const { document, entry, policy } = props;
  const [edited, setEdited] = useState<string | null>(null);
  const paths = secretPaths(policy?.schema);
  const secrets = secretsIn((paths.length > 0 && entry?.text()) || '{}');
  const row = (path: string): JSX.Element => {
    const encrypted = secrets.get(path);
    const verb = encrypted === undefined ? 'Set' : 'Replace';
    return (
      <li key={path}>
        <div class="mono">{nameOf(path)}</div>
        {encrypted === undefined ? (
          <span class="badge">Not set</span>
        ) : isEncryptedFor(encrypted, policy?.recipients ?? []) ? (
          <span class="badge good">Encrypted</span>
        ) : (
          <span class="badge warn" title="Replace it, so that the present recipients can read it.">
            For earlier recipients
          </span>
        )}
        {may.value.writeKey(document.key) ? (
          <ActionButton aria-label={`${verb} ${nameOf(path)}`} onClick={() => setEdited(path)}>
            {verb}
          </ActionButton>
        ) : null}
      </li>
    );
  };
  return (
    <>
      <section class="secret-fields" aria-labelledby="secrets" hidden={paths.length === 0}>
        <h3 id="secrets">Secrets</h3>
        <ul class="rows">{paths.map(row)}</ul>
      </section>
      {edited === null ? null : <SetSecretDialog {...props} path={edited} onClose={() => setEdited(null)} />}
    </>
  );
}

function nameOf(path: string): string {
  return path || 'the whole document';
}

function SetSecretDialog(
  props: SecretFieldsProps & { readonly path: string; readonly onClose: () => void },
): JSX.Element {
  const { document, entry, onClose, path, policy } = props;
  const [input, setInput] = useState('');
  const { action, isBlocked, notice, save, warning } = useSaving(document.key, 'Save');
  const [secret, recipients] = [withoutLineEnd(input), policy?.recipients ?? []];
  const change = async (options: ChangeOptions): Promise<void> => {
    const key = document.namespace + configKeys.document + document.name;
    const encrypted = await encryptSecret({ key, path }, secret, recipients);
    const text = withString(entry?.text() ?? '{}', path, encrypted);
    await save(entry, new TextEncoder().encode(text), options);
  };
  return (
    <ChangeDialog
      target={document.key}
      title={`Set ${nameOf(path)}`}
      action={action}
      disabled={secret === '' || !isSecureContext || isBlocked}
      onClose={onClose}
      basis={entry?.value ?? null}
      change={change}
    >
      {warning}
      {isSecureContext ? null : <Callout tone="warn">Browsers encrypt only on pages that use HTTPS.</Callout>}
      <Field label="Secret" hint="It is encrypted in this browser, and cannot be shown again.">
        {/* A password input would drop the line ends of a pasted key. A spell checker may upload the text. */}
        <textarea
          class="textarea concealed"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          value={input}
          onInput={({ currentTarget }) => setInput(currentTarget.value)}
        />
      </Field>
      <Field label="Recipients" hint="Only the holders of these keys can read it." isGroup>
        {recipients.map((recipient) => (
          <span key={recipient} class="mono recipient">
            {recipient}
          </span>
        ))}
      </Field>
      {notice}
    </ChangeDialog>
  );
}
