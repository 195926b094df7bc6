import { realpath } from 'node:fs/promises';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { exportData, type LogExtent, verifyData } from '@conclave/server';
import { StorageError, type StorageErrorCode } from '@conclave/storage';
import type { Arguments, Command } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printError, printJson, printLine, printTable } from '../output.ts';
import { withProgress } from '../progress-line.ts';

export const data: Command = {
  name: 'data',
  usage: 'verify DIR | export DIR FILE',
  summary: [
    'Verify or export the data directory of a stopped member.',
    '',
    '  verify  Check every record and log entry, and exit with 1 if data is corrupt or missing',
    '  export  Write a file for `conclave snapshot restore`, to recover from a lost quorum',
    '',
    'The directory is never modified. See docs/operations/disaster.md.',
  ].join('\n'),
  options: {
    'committed-only': { type: 'boolean', help: 'export: omit entries not known to be committed' },
    json: { type: 'boolean', help: 'print JSON' },
  },
  subcommandFlags: { verify: [], export: ['committed-only'] },
  run: async (parsed) => {
    const [subcommand, directory, file, ...extra] = parsed.positionals;
    if (subcommand === 'verify' && directory !== undefined && file === undefined) return verify(parsed, directory);
    const isExport = subcommand === 'export' && directory !== undefined && file !== undefined && extra.length === 0;
    if (!isExport) throw new UsageError('expected verify DIR or export DIR FILE');
    return exportTo(parsed, directory, file);
  },
};

/** Codes that indicate corrupt or missing data. Any other error means that the check could not run. */
const corruptionCodes: ReadonlySet<StorageErrorCode> = new Set<StorageErrorCode>([
  'corrupt',
  'lost-acknowledged',
  'wrong-member',
  'half-restored',
]);

async function verify(parsed: Arguments, directory: string): Promise<number> {
  try {
    const { checkpointed, clusterId, contents, log, memberId, notes, records, storeUuid, voters } = await withProgress(
      parsed,
      async (onProgress) => verifyData(directory, onProgress),
    );
    if (parsed.flag('json')) {
      const identity = { clusterId, id: memberId, storeUuid };
      printJson({ data: directory, intact: true, ...identity, log, checkpointed, voters, ...contents, records, notes });
      return exitCode.ok;
    }
    printTable([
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
    return exitCode.ok;
  } catch (error) {
    if (!(error instanceof StorageError) || !corruptionCodes.has(error.code)) throw error;
    if (parsed.flag('json')) printJson({ data: directory, intact: false, code: error.code, message: error.found });
    console.error(`conclave data: ${error.message}`);
    return exitCode.negative;
  }
}

async function exportTo(parsed: Arguments, directory: string, file: string): Promise<number> {
  await assertOutsideDirectory(directory, file);
  const committedOnly = parsed.flag('committed-only');
  const { contents, fileBytes, head, isPlainFile, log, notes } = await withProgress(parsed, async (onProgress) =>
    exportData(directory, file, { committedOnly, onProgress }),
  );
  const { index, term } = head.meta.position;
  for (const note of notes) console.error(`conclave data: warning: ${note}`);
  const lines = parsed.flag('json')
    ? [JSON.stringify({ file, fileBytes, clusterId: head.clusterId, index, term, log, ...contents, notes })]
    : [
        `${file}: revision ${contents.revision}, ${contents.keys} keys, up to entry ${index} of term ${term}`,
        `the log: ${formatLog(log)}`,
      ];
  // FILE may be standard output.
  for (const line of lines) (isPlainFile ? printLine : printError)(line);
  return exitCode.ok;
}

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
