import { configKeys } from '@conclave/formats';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { TargetDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { AddButton, TextField } from '../../design/controls.tsx';
import { coveredPart } from '../../namespaces/coverage.ts';
import { navigate } from '../../router.ts';
import { drafts, startDraft } from '../keys/drafts.ts';
import { nameOfText } from '../keys/key-name.ts';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';
import { documentAt } from './document.ts';

/** Offers to create a document if the user may do so in any namespace that the page covers. */
export function NewDocument(): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  const [namespace] = may.value.documentNamespaces.flatMap((prefix) => coveredPart(prefix) ?? []);
  if (namespace === undefined) return null;
  return (
    <>
      <AddButton text="New document" class="side" onClick={() => setOpen(true)} />
      {isOpen ? <NameDialog suggested={namespace} onClose={() => setOpen(false)} /> : null}
    </>
  );
}

function NameDialog({ onClose, suggested }: { readonly suggested: string; readonly onClose: () => void }): JSX.Element {
  const [name, setName] = useState('');
  const [namespace, setNamespace] = useState(suggested);
  const prefix = namespace.trim().replace(/[^/]$/, '$&/');
  const text = prefix + configKeys.document + name.trim();
  const openEditor = async (): Promise<void> => {
    const key = nameOfText(text);
    if (key !== text) throw new Error('The name has invisible or ambiguous characters. Type it instead of pasting it.');
    if (key.includes('@')) throw new Error('The name must not contain @, or the document could never have a policy.');
    if (documentAt(key) === null) throw new Error('The namespace conclave/ is reserved.');
    if (!may.value.writeKey(key) || !may.value.readKey(key))
      throw new Error(`Your roles do not allow you to create ${key}.`);
    if ((await client.get(key)) !== null) throw new Error(`${key} already exists.`);
    if (!drafts.value.has(key)) startDraft(key, null, new TextEncoder().encode('{\n  \n}\n'));
    navigate('config', { key });
  };
  return (
    <TargetDialog
      target={name.trim() === '' ? `${text}NAME` : text}
      title="New document"
      action="Continue"
      disabled={name.trim() === ''}
      onClose={onClose}
      onSubmit={openEditor}
    >
      <TextField
        label="Name"
        hint="What your application passes to client.config()."
        placeholder="limits"
        value={name}
        onInput={setName}
      />
      <TextField
        label="Namespace"
        hint="Leave it empty unless your application connects with one."
        value={namespace}
        onInput={setNamespace}
      />
      <UnknownPrefix prefix={prefix} mayBeNew />
      <UnknownPrefix prefix={text} mayBeNew />
      <p class="muted">
        The document will be stored at <code>{text}</code>
      </p>
    </TargetDialog>
  );
}
