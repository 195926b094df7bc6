import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ConclaveError } from '@conclave/client';
import { readText } from '@conclave/files/input';
import { documentKey, messageOf } from '@conclave/formats';
import { reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { confirm, yes } from '../../confirm.ts';
import { LimitExceeded, NegativeResult, UsageError } from '../../exit.ts';
import { parseJson, readInput, valueInput } from '../../input.ts';
import { escapeControls, printError, quoteForShell, report } from '../../output.ts';
import { isWindows } from '../../platform.ts';
import { forwardSignals } from '../../signals.ts';
import { formatChanges } from './differences.ts';
import { documentFlags, formatCommand, withDocument } from './document.ts';
import { force, reportWrite, writeDocument } from './values.ts';

export const edit: Command = command({
  summary: 'Change the document in an editor, and then act like `config set`.',
  details: [
    'The editor is $VISUAL, $EDITOR or vi. It must not exit before you are done, so use `code --wait`, not `code`.',
    'To cancel, save an empty file. If the change is refused, the file is kept.',
  ],
  json: '{revision,proposed}, where revision is null if nothing changed',
  arguments: ['NAME'],
  flags: { yes, force, reason, ...documentFlags },
  async run(flags, name) {
    if (!flags.yes && !process.stdin.isTTY) throw new UsageError('edit requires --yes if stdin is not a terminal');
    await withDocument(flags, name, async (connection) => {
      const entry = await connection.client.get(documentKey(name), connection.call);
      const [base, ifRevision] = [entry?.text() ?? null, entry?.modRevision ?? 0];
      // Not a `temporaryPath`, because the edit must outlive an interruption.
      const file = join(await mkdtemp(join(tmpdir(), 'conclave-edit-')), 'document.json');
      await writeFile(file, entry?.value ?? '');
      printError(`editing ${name} in ${file}`);
      const written = await editUntilSaved(file, base, async (text) => {
        if (!flags.yes) await confirmChanges(base, text);
        return writeDocument(flags, connection, { name, text, ifRevision });
      }).catch((error: unknown) => {
        const retry = formatCommand(flags, 'set', name, '-', '--if-revision', ifRevision);
        printError(`your edit is kept. To try again: ${retry} < ${quoteForShell(file)}`);
        throw error;
      });
      await rm(dirname(file), { recursive: true, force: true });
      if (written === null) report(flags, { revision: null, proposed: false }, 'no changes');
      else await reportWrite(flags, connection, name, written);
    });
  },
});

/** Returns the result of `save`, or `null` if the user leaves the file unchanged or empty. */
async function editUntilSaved<T>(
  file: string,
  base: string | null,
  save: (text: string) => Promise<T>,
): Promise<T | null> {
  for (;;) {
    await runEditor(file);
    try {
      const text = await readInput('the document', readText(file, valueInput));
      // Many editors add a final newline.
      if (['', base?.trim()].includes(text.trim())) return null;
      return await save(parseJson('the document', text).text);
    } catch (error) {
      const isFixable =
        error instanceof UsageError || error instanceof LimitExceeded || ConclaveError.is(error, 'POLICY_VIOLATION');
      if (!isFixable || !(await confirm(`${escapeControls(messageOf(error))}\nEdit again?`))) throw error;
    }
  }
}

async function runEditor(file: string): Promise<void> {
  const editor = process.env['VISUAL'] || process.env['EDITOR'] || (isWindows ? 'notepad' : 'vi');
  const quoted = isWindows ? `"${file}"` : quoteForShell(file);
  // The variable may include arguments. The editor draws on stderr, so that stdout has only the result.
  const child = spawn(`${editor} ${quoted}`, {
    shell: true,
    stdio: ['inherit', process.stderr, 'inherit'],
  });
  // The terminal sends Ctrl-C to the editor too, which may use it as an ordinary key.
  const stopForwarding = forwardSignals((signal) => signal === 'SIGINT' || child.kill(signal));
  const [code, signal] = await once(child, 'exit').finally(stopForwarding);
  if (code !== 0) throw new NegativeResult(`the editor ${editor} ended with ${code ?? signal}, so nothing changed`);
}

async function confirmChanges(base: string | null, text: string): Promise<void> {
  for (const line of formatChanges(base, text)) printError(line);
  if (!(await confirm('Save these changes?'))) throw new UsageError('not confirmed, so nothing changed');
}
