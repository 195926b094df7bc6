import { once } from 'node:events';
import { hostname } from 'node:os';
import type { StandardSchema } from '@conclave/client';
import { type Decrypt, decryptSecrets } from '@conclave/config/internal';
import {
  decrypts,
  documentKey,
  messageOf,
  parseDocument,
  parseJson,
  refusalError,
  withoutByteOrderMark,
} from '@conclave/formats';
import { defaultTimeoutMs } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { duration, given, parsed, repeatable, text, toggle } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { printError, printOrSkip } from '../../output.ts';
import { sessionTtl } from '../../session-ttl.ts';
import { interruption } from '../../signals.ts';
import { documentFlags, notFound, withDocument } from './document.ts';
import { runHook } from './hooks.ts';
import { documentsPrefix } from './listing.ts';
import { Renderer, type Version } from './renderer.ts';
import { readIdentity } from './secrets.ts';

const anyJson: StandardSchema = {
  '~standard': { version: 1, vendor: 'conclave', validate: (value) => ({ value }), ...decrypts },
};

/** Refuses to render secrets, because the program would use the ciphertext as its password. */
const withoutIdentity: Decrypt = async ({ key }) => {
  throw new NegativeResult(`${key} has secret fields, so --identity is required`);
};

export const render: Command = command({
  summary: 'Write each version of the document to a file, and take part in rollouts.',
  details: [
    'A document that is a JSON string is written as its text, and any other as it is stored.',
    'Each CMD runs in a shell, gets the path of the file in $CONCLAVE_FILE, and must exit with 0.',
    'If one fails, FILE keeps or gets back its old content, unless that fails too.',
    'While another `render` command runs for FILE, this one waits, or with --once leaves FILE to it.',
  ],
  json: '{name,file,revision,candidate,changed}, one line for each value. revision and candidate are null if FILE is left to another',
  arguments: ['NAME', 'FILE'],
  keepsUmask: true,
  flags: {
    identity: text(
      'FILE',
      'age key file that decrypts the secret fields; the target must not be readable by everybody',
    ),
    check: text('CMD', 'test a temporary file before it replaces FILE'),
    reload: text('CMD', 'make the program read FILE again'),
    health: text('CMD', 'test the program every second while it runs a candidate'),
    commandTimeoutMs: {
      ...duration('kill a CMD that takes longer', 1),
      defaultHelp: '10m, but 10s for --health',
    },
    instance: { ...text('NAME', 'unique name of this instance'), defaultHelp: 'the host name' },
    label: repeatable(parsed('NAME=VALUE', 'label that a rollout step can select', parseLabel)),
    ttlMs: sessionTtl('time after which a crash of this process is noticed'),
    once: { ...toggle('write the stable value and exit'), conflicts: ['health', 'instance', 'label', 'ttlMs'] },
    ...documentFlags,
  },
  async run(flags, name, path) {
    // Other commands should not pay for loading SQLite.
    const { RenderedFile } = await import('./rendered-file.ts');
    const file = new RenderedFile(path, flags);
    const key = documentsPrefix(flags) + name;
    const decrypt = flags.identity === undefined ? withoutIdentity : await readIdentity(flags.identity);
    const install = async ({ isCandidate, revision, text: stored, value }: Version): Promise<void> => {
      const plain = await decryptSecrets(key, stored, decrypt);
      const content = typeof value === 'string' ? (parseJson(plain) as string) : plain;
      const changed = await file.install(withoutByteOrderMark(content), isCandidate);
      const what = `${isCandidate ? 'a candidate' : 'the stable value'} of ${name} (revision ${revision})`;
      const data = { name, file: path, revision, candidate: isCandidate, changed };
      printOrSkip(flags.json ? JSON.stringify(data) : `${path} ${changed ? 'now' : 'already'} has ${what}`);
    };
    const { instance: id = hostname(), label, ttlMs } = flags;
    const health = async (): Promise<void> => {
      await runHook(flags, 'health', path);
      await file.checkCandidate();
    };
    const renderer = new Renderer({ id, labels: Object.fromEntries(label), health, ...given({ ttlMs }) }, install);
    await using lock = flags.once
      ? await file.borrow(key, flags.timeoutMs ?? defaultTimeoutMs)
      : await file.takeOver(key);
    if (lock === null) {
      const data = { name, file: path, revision: null, candidate: null, changed: false };
      return printOrSkip(
        flags.json ? JSON.stringify(data) : `${path} stays as it is, because another \`render\` command looks after it`,
      );
    }
    // A crash may have left a candidate in the file, and that candidate may be why the cluster is unreachable.
    await file.restore().catch((error: unknown) => {
      if (!(error instanceof NegativeResult)) throw error;
      printError(`conclave config: ${messageOf(error)}`);
    });
    await withDocument(flags, name, async ({ call, client }) => {
      // Without this linearizable read, a member that is cut off could take the file back to an older value.
      const entry = await client.get(documentKey(name), call);
      if (flags.once) {
        if (entry === null) throw notFound(flags, name);
        const document = parseDocument(entry.value);
        if (document.issues !== null) throw refusalError(name, entry.modRevision, document.issues);
        return install({ ...document, revision: entry.modRevision, isCandidate: false });
      }
      try {
        await using config = await client.config(name, anyJson, { ...call, rollout: renderer });
        config.on('invalid', ([issue]) => printError(`conclave config: ${path} stays as it is: ${issue?.message}`));
        await Promise.race([interruption(), config.signal].map(async (signal) => once(signal, 'abort')));
        config.signal.throwIfAborted();
        // The last health check must see the candidate, so the instance leaves before the file is restored.
        await client.close();
      } finally {
        await renderer.stop();
        // Nothing would withdraw a candidate once this process is gone.
        await file.restore();
      }
    });
  },
});

function parseLabel(flag: string, label: string): readonly [string, string] {
  const separator = label.indexOf('=');
  if (separator < 1) throw new UsageError(`${flag} must be NAME=VALUE, got ${JSON.stringify(label)}`);
  return [label.slice(0, separator), label.slice(separator + 1)];
}
