import { Readable } from 'node:stream';
import { unwrap } from '@conclave/client/internal';
import { inspectConfig, type StoredDocument } from '@conclave/config';
import { differences, policyKey, secretsIn } from '@conclave/config/internal';
import { documentKey } from '@conclave/formats';
import { type Connection, reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { parsed, required } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { readJson } from '../../input.ts';
import { parseNamespace } from '../../namespace.ts';
import { report, warnOnce } from '../../output.ts';
import { checkPrefix } from '../../unknown-names.ts';
import { documentFlags, mayRead, notFound, withDocument } from './document.ts';
import { findReversal } from './reversals.ts';
import { reapply, reportWrite, writeDocument } from './values.ts';

export const promote: Command = command({
  summary: 'Propose the value that the document has in another namespace.',
  details: [
    'It acts like `config set` with the stable value of the source, and copies no policy. It refuses secrets, and a',
    'value that would undo a rollback or a forced change.',
  ],
  json: '{revision,proposed}, where revision is null if nothing changed',
  arguments: ['NAME'],
  flags: {
    source: required(parsed('PREFIX', 'namespace to copy from', parseNamespace)),
    reapply,
    reason: { ...reason, defaultHelp: 'the source and its revision' },
    ...documentFlags,
  },
  async run(flags, name) {
    const { source } = flags;
    if (source === flags.namespace)
      throw new UsageError(`--source and --namespace must differ, but both are ${source}`);
    await withDocument(flags, name, async (connection) => {
      const original = await readSource(connection, source, name);
      const stored = await inspectConfig(connection.client, name, connection.call);
      await warnOfPolicy(connection, source + documentKey(name), stored);
      const value = original.text;
      if (differences(stored.text, value).length === 0)
        return report(flags, { revision: null, proposed: false }, 'no changes');
      checkSecrets(stored, value);
      const reversal = flags.reapply
        ? null
        : await findReversal(connection, name, stored, new Map([[stored.key, value]]));
      if (reversal !== null)
        throw new NegativeResult(`${name} was not promoted: ${reversal}. If you mean that, pass --reapply`);
      const write = { reason: `promoted from ${source} at revision ${original.revision}`, ...connection.write };
      const change = { name, text: value, ifRevision: stored.revisions.text };
      const written = await writeDocument({ force: false }, { ...connection, write }, change);
      await reportWrite(flags, connection, name, written);
    });
  },
});

async function readSource(
  { call, client }: Connection,
  namespace: string,
  name: string,
): Promise<{ readonly text: string; readonly revision: number }> {
  const { root } = unwrap(client);
  const entry = await root.get(namespace + documentKey(name), call);
  if (entry !== null)
    return { text: (await readJson(entry.key, Readable.from([entry.value]))).text, revision: entry.modRevision };
  await checkPrefix({ call, client: root }, namespace);
  throw notFound({ namespace }, name);
}

/** Warns about the settings that only the source has. Their values, such as the role, differ between namespaces. */
async function warnOfPolicy(connection: Connection, sourceKey: string, { key, policy }: StoredDocument): Promise<void> {
  if (!(await mayRead(connection, [policyKey(sourceKey)]))) return;
  const original = await unwrap(connection.client).root.get(policyKey(sourceKey), connection.call);
  const missing = Object.keys(original?.json() ?? {}).filter((setting) => !Object.hasOwn(policy ?? {}, setting));
  if (missing.length > 0) warnOnce(`the policy is not copied, so ${key} has no ${missing.join(' or ')}`);
}

/** Ciphertext is bound to its key, so a promotion must neither bring a secret nor replace one. */
function checkSecrets(stored: StoredDocument, value: string): void {
  const [before, after] = [secretsIn(stored.text ?? ''), secretsIn(value)];
  const path = [...before.keys(), ...after.keys()].find((field) => before.get(field) !== after.get(field));
  if (path === undefined) return;
  throw new NegativeResult(
    `${path || 'the document'} is a secret, which works only in its own namespace: use \`config edit\``,
  );
}
