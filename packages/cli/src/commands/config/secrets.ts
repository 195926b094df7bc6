import { once } from 'node:events';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { unwrap } from '@conclave/client/internal';
import { inspectConfig, type Policy, type Schema } from '@conclave/config';
import {
  createDecrypt,
  type Decrypt,
  encryptSecret,
  isEncryptedFor,
  isRecipient,
  replaceStrings,
  storePolicyAndEncrypt,
  withoutLineEnd,
  withString,
} from '@conclave/config/internal';
import { readText } from '@conclave/files/input';
import { makeDirectory, writeOutputFile } from '@conclave/files/output';
import { isEncrypted, secretPaths, stringifyJson } from '@conclave/formats';
import { reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { required, text } from '../../command-line/flag.ts';
import { confirm, yes } from '../../confirm.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { readIdentityFile } from '../../identity-file.ts';
import { readInput, valueInput } from '../../input.ts';
import { printError, report, warnOnce } from '../../output.ts';
import { fileOf, findFile } from './directory.ts';
import { type DocumentFlags, documentFlags, notFound, withDocument } from './document.ts';
import { isYamlFile, readDocumentFile, updatedYaml } from './document-files.ts';
import { documentsPrefix } from './listing.ts';
import { force, reportWrite, writeDocument } from './values.ts';

const editFlags = {
  dir: {
    ...text('DIR', 'change the file in a directory from `config export`, without a cluster'),
    conflicts: ['force', 'reason'],
  },
  force,
  reason,
  ...documentFlags,
};
const editJson = '{revision,proposed}, where revision is null if nothing changed. With --dir, {file,changed}';

export const secret: Command = command({
  summary: 'Encrypt the text on stdin, and store it in a secret field.',
  details: [
    'FIELD is a JSON Pointer such as /password, or / if the whole document is the secret. The command then acts like',
    '`config set`. It drops the line end of a single line, and a terminal does not show what you type.',
    'The secret must be UTF-8 text, so encode a binary one with base64. See docs/guides/secrets.md.',
  ],
  json: editJson,
  arguments: ['NAME', 'FIELD'],
  flags: editFlags,
  async run(flags, name, field) {
    await editSecrets(flags, name, async ({ key, policy, text: stored }) => {
      const paths = secretPaths(policy?.schema);
      const path = paths.find((marked) => (marked || '/') === field);
      // The argument is not quoted, because it may be the secret.
      if (path === undefined)
        throw new UsageError(`FIELD must be a secret field of ${name}: ${paths.map((one) => one || '/').join(', ')}`);
      const encrypted = await encryptSecret({ key, path }, await readSecret(), policy?.recipients ?? []);
      return withString(stored ?? '{}', path, encrypted);
    });
  },
});

export const rekey: Command = command({
  summary: 'Encrypt the secrets again for the current recipients of the policy.',
  details: ['The command shows the recipients, asks for confirmation, and then acts like `config set`.'],
  json: editJson,
  arguments: ['NAME'],
  flags: { identity: required(text('FILE', 'age key file that can decrypt the stored secrets')), yes, ...editFlags },
  async run(flags, name) {
    const decrypt = await readIdentity(flags.identity);
    await editSecrets(flags, name, async ({ key, policy, text: stored }) => {
      if (stored === null) throw notFound(flags, name);
      const recipients = policy?.recipients ?? [];
      const rekeyed = await replaceStrings(stored, async (value, path) => {
        if (!isEncrypted(value) || isEncryptedFor(value, recipients)) return value;
        return encryptSecret({ key, path }, await decrypt({ key, path }, value), recipients);
      });
      if (rekeyed === stored) return stored;
      // An owner of the policy may have added a key of their own.
      for (const recipient of recipients) printError(`recipient ${recipient}`);
      if (flags.yes || (await confirm(`Let these recipients read the secrets of ${name}?`))) return rekeyed;
      throw new UsageError('not confirmed, so nothing changed. Without a terminal, pass --yes');
    });
  },
});

/** Stores a schema, and in the same transaction encrypts the stored values that it marks. */
export async function storeSchemaAndEncrypt(
  flags: DocumentFlags,
  name: string,
  schema: Schema,
): Promise<{ readonly revision: number }> {
  return withDocument(flags, name, async ({ call, client, write }) => {
    const stored = await inspectConfig(client, name, call);
    if (stored.text === null) throw notFound(flags, name);
    const policy = stringifyJson({ ...stored.policy, schema });
    const result = await storePolicyAndEncrypt(unwrap(client).root, stored, policy, write);
    if (result === null)
      throw new NegativeResult(`${name} has just changed, so nothing was written: run the command again`);
    const { exposed, revision } = result;
    for (const path of exposed)
      warnOnce(`the history and backups still have ${path} in plain text: change that secret`);
    return { revision };
  });
}

/** Checks the value of `--recipient` before it is sent anywhere. The error omits it, as it may be a private key. */
export function parseRecipient(label: string, recipient: string): string {
  if (isRecipient(recipient)) return recipient;
  throw new UsageError(`${label} must be a public key of the form age1…, as \`age-keygen -y FILE\` prints it`);
}

/** Reads the value of `--identity`. */
export async function readIdentity(file: string): Promise<Decrypt> {
  return createDecrypt(readIdentityFile(file));
}

interface Document {
  /** The whole key. */
  readonly key: string;
  readonly policy: Policy | null;
  readonly text: string | null;
}

/** Stores the text that `edit` returns, in the cluster or in the directory. */
async function editSecrets(
  flags: DocumentFlags & { readonly dir: string | undefined; readonly force: boolean },
  name: string,
  edit: (document: Document) => Promise<string>,
): Promise<void> {
  const editMarked = async (document: Document): Promise<string> => {
    if (secretPaths(document.policy?.schema).length > 0) return edit(document);
    throw new NegativeResult(`${name} has no secret fields: mark them with "writeOnly": true in its schema`);
  };
  const { dir } = flags;
  if (dir === undefined) {
    const stored = await withDocument(flags, name, async ({ call, client }) => inspectConfig(client, name, call));
    // No connection is open while a person types.
    const edited = await editMarked(stored);
    if (edited === stored.text) return report(flags, { revision: null, proposed: false }, 'no changes');
    return withDocument(flags, name, async (connection) => {
      const written = await writeDocument(flags, connection, { name, text: edited, ifRevision: stored.revisions.text });
      await reportWrite(flags, connection, name, written);
    });
  }
  const [existing, policyFile] = [findFile(dir, 'documents', name), findFile(dir, 'policies', name)];
  const file = existing ?? fileOf(dir, 'documents', name);
  const stored = existing === null ? null : (await readDocumentFile(existing)).text;
  if (policyFile === null)
    throw new UsageError(`${fileOf(dir, 'policies', name)} does not exist, nor does a YAML file`);
  const policy = (await readDocumentFile(policyFile)).value as Policy | null;
  const edited = await editMarked({ key: documentsPrefix(flags) + name, policy, text: stored });
  const changed = edited !== stored;
  await makeDirectory(dirname(file));
  if (changed) await writeOutputFile(file, isYamlFile(file) ? await updatedYaml(file, edited) : edited);
  report(flags, { file, changed }, changed ? `changed ${file}` : 'no changes');
}

async function readSecret(): Promise<string> {
  const input = process.stdin.isTTY
    ? await prompt()
    : await readInput('the secret', readText(process.stdin, valueInput));
  const value = withoutLineEnd(input);
  if (value === '') throw new UsageError('the secret on stdin must not be empty');
  if (!value.includes('\n') && value !== value.trim())
    warnOnce('the secret starts or ends with a space, which is kept');
  return value;
}

/** Reads a line without showing it. */
async function prompt(): Promise<string> {
  const terminal = createInterface({ input: process.stdin, terminal: true });
  process.stderr.write('Secret: ');
  // Keeping only the first line of a pasted key would silently store a part of it.
  const lines: string[] = [];
  terminal.on('line', (line) => {
    if (lines.push(line) === 1) setImmediate(() => terminal.close());
  });
  await once(terminal, 'close');
  process.stderr.write('\n');
  if (lines.length > 1 || (lines.length === 1 && terminal.line !== ''))
    throw new UsageError('pass a secret of several lines as a file: < FILE');
  return lines[0] ?? '';
}
