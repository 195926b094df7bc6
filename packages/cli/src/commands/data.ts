import { realpath } from 'node:fs/promises';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { exportData, type LogExtent, type MigratedData, migrateData, verifyData } from '@conclave/server';
import { StorageError, type StorageErrorCode } from '@conclave/storage';
import { sourceFlags, withBackup } from '../backups/transfer.ts';
import { type Command, command } from '../command-line/command.ts';
import { text, toggle } from '../command-line/flag.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { json, printError, printJson, printLine, report } from '../output.ts';
import { withProgress } from '../progress-line.ts';

/** Codes that indicate corrupt or missing data. Any other error means that the check could not run. */
const corruptionCodes: ReadonlySet<StorageErrorCode> = new Set<StorageErrorCode>([
  'corrupt',
  'lost-acknowledged',
  'diverged',
  'wrong-member',
  'half-restored',
]);

const verify = command({
  summary: 'Check every record and log entry, and exit with 1 if data is corrupt or missing.',
  arguments: ['DIR'],
  flags: { json },
  async run(flags, directory) {
    const verified = await withProgress(flags, async (onProgress) => verifyData(directory, onProgress)).catch(
      (error) => {
        if (!(error instanceof StorageError) || !corruptionCodes.has(error.code)) throw error;
        if (flags.json) printJson({ data: directory, intact: false, code: error.code, message: error.found });
        throw new NegativeResult(error.message);
      },
    );
    const { checkpointed, clusterId, contents, log, memberId, notes, records, storeUuid, voters } = verified;
    const identity = { data: directory, intact: true, clusterId, id: memberId, storeUuid };
    report(flags, { ...identity, log, checkpointed, voters, ...contents, records, notes }, [
      ['data', `${directory}: intact, ${records} records and all entries verified`],
      ['member', `${memberId} of ${clusterId}, store ${storeUuid}`],
      ['log', formatLog(log)],
      ['voters', voters.join(', ')],
      [
        'state',
        `checkpoint at entry ${checkpointed}; with the log: revision ${contents.revision}, ${contents.keys} keys`,
      ],
      ...notes.map((note) => ['note', note]),
    ]);
  },
});

const exportTo = command({
  summary: 'Write a file for `conclave snapshot restore`, to recover from a lost quorum.',
  arguments: ['DIR', 'FILE'],
  flags: { committedOnly: toggle('omit entries not known to be committed'), json },
  async run(flags, directory, file) {
    await assertOutsideDirectory(directory, file);
    const { contents, fileBytes, head, isPlainFile, log, notes } = await withProgress(flags, async (onProgress) =>
      exportData(directory, file, { committedOnly: flags.committedOnly, onProgress }),
    );
    const { index, term } = head.meta.position;
    for (const note of notes) printError(`conclave data: warning: ${note}`);
    const lines = flags.json
      ? [JSON.stringify({ file, fileBytes, clusterId: head.clusterId, index, term, log, ...contents, notes })]
      : [
          `${file}: revision ${contents.revision}, ${contents.keys} keys, up to entry ${index} of term ${term}`,
          `the log: ${formatLog(log)}`,
        ];
    // FILE may be standard output.
    for (const line of lines) (isPlainFile ? printLine : printError)(line);
  },
});

const migrate = command({
  summary: 'Convert the directories of a stopped cluster from the format of 1.0.0-rc.3.',
  details: [
    'Name the directories of all members, or pass one --export on every server. 1.0.0-rc.3 cannot open the result.',
    'See docs/operations/upgrading.md#upgrade-from-rc3.',
  ],
  arguments: ['DIR…'],
  flags: { export: text('FILE', 'the export of the member with the newest log'), ...sourceFlags, json },
  async run(flags, directories) {
    if (flags.export === undefined && (flags.identity ?? flags.sha256) !== undefined)
      throw new UsageError('--identity and --sha256 apply only to the file of --export');
    const migrateFrom = async (file?: string): Promise<MigratedData> => migrateData(directories, file);
    const { contents, migrated, notes } = await (flags.export === undefined
      ? migrateFrom()
      : withBackup(flags.export, flags, undefined, migrateFrom));
    for (const note of notes) printError(`conclave data: note: ${note}`);
    const line =
      contents === null
        ? 'nothing to migrate: the data has the current format'
        : `migrated ${migrated.join(', ')}: revision ${contents.revision}, ${contents.keys} keys, digest ${contents.digest}`;
    report(flags, { migrated, ...contents, notes }, line);
  },
});

export const data: Command = {
  summary: 'Verify, export or migrate the data directory of a stopped member.',
  details: ['Only migrate modifies the directory. See docs/operations/disaster.md.'],
  subcommands: { verify, export: exportTo, migrate },
};

async function assertOutsideDirectory(directory: string, file: string): Promise<void> {
  // If either path is missing, let the export report it.
  const root = await realpath(directory).catch(() => null);
  const parent = await realpath(dirname(file)).catch(() => null);
  if (root === null || parent === null) return;
  const path = relative(root, parent);
  if (path === '..' || path.startsWith(`..${sep}`) || isAbsolute(path)) return;
  throw new UsageError(`FILE must be outside of the data directory ${directory}, got ${file}`);
}

function formatLog({ commit, first, last, lastTerm, term }: LogExtent): string {
  const entries = last < first ? `no entries after ${last}` : `entries ${first} to ${last}`;
  return `${entries}, last log term ${lastTerm}, commit index ${commit}, current term ${term}`;
}
