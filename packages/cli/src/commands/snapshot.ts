import { type InspectedSnapshot, inspectSnapshot, restoreMember } from '@conclave/server';
import { type SnapshotSummary, StorageError, writeSnapshotFile } from '@conclave/storage';
import { clientOptions, withClient } from '../client.ts';
import type { Arguments, Command } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { giveWay } from '../give-way.ts';
import { complain, printJson, printTable } from '../output.ts';
import { withProgress } from '../progress-line.ts';
import { parseMember } from './member-flags.ts';
import { schedule } from './snapshot-schedule.ts';

/** For each chunk: the first one waits for a leader, and for a checkpoint. */
const chunkTimeoutMs = 30_000;
const maxTimeoutMs = 3_600_000;
const maxIncarnation = 4_096;

const actions: Readonly<Record<string, (parsed: Arguments, file: string) => Promise<number>>> = {
  save,
  inspect,
  restore,
  schedule: async (parsed, directory) => schedule(parsed, directory, chunkTimeoutOf(parsed)),
};

export const snapshot: Command = {
  name: 'snapshot',
  usage: 'save FILE | inspect FILE | restore FILE --data DIR --id N --cluster NAME --member ID=C,P … | schedule DIR',
  summary: [
    'Backups, and new clusters out of them.',
    '  save     a backup of everything that was acknowledged by now, through any member, while the cluster works. FILE may be a pipe or',
    '           /dev/stdout: then the report goes to standard error',
    '  inspect  reads a file to its end and verifies all of it; exits with 1 when it is damaged',
    '  restore  makes the directory of one founding member of a new cluster; to be done for each of them, with the same file and members. Then',
    '           `conclave server` with the same --data, --id, --cluster and --member runs it. docs/disaster.md',
    '  schedule a backup into DIR every hour; each is restored on trial before it counts, and the oldest are removed',
  ].join('\n'),
  options: {
    data: { type: 'string', value: 'DIR', help: "restore: the member's directory: absent, or empty" },
    id: { type: 'string', value: 'N', help: 'restore: which of the members it is' },
    cluster: {
      type: 'string',
      value: 'NAME',
      help: 'restore: name of the cluster; clients that know the old one go on if it is the same',
    },
    member: {
      type: 'string',
      multiple: true,
      value: 'ID=C,P',
      help: 'restore: each founding member: URL for clients, URL for peers',
    },
    incarnation: {
      type: 'string',
      value: 'N',
      help: 'restore: of the new cluster; more, when a file is restored again',
      default: 'that of the file and 1',
    },
    'every-ms': { type: 'string', value: 'MS', help: 'schedule: between two backups', default: '3600000' },
    keep: { type: 'string', value: 'N', help: 'schedule: how many stay', default: '24' },
    once: { type: 'boolean', help: 'schedule: one backup, for cron' },
    scratch: {
      type: 'string',
      value: 'DIR',
      help: 'schedule: where it is restored on trial, with room for the state',
      default: "the system's directory for temporary files",
    },
    ...clientOptions,
    'timeout-ms': {
      type: 'string',
      value: 'MS',
      help: 'save: how long each of its parts may take',
      default: `${chunkTimeoutMs}`,
    },
  },
  run: async (parsed) => {
    const [name = '', file, ...more] = parsed.positionals;
    const action = Object.hasOwn(actions, name) ? actions[name] : undefined;
    if (action === undefined || file === undefined || more.length > 0) {
      throw new UsageError(
        `snapshot: one of ${Object.keys(actions).join(', ')}, and a file, or a directory for schedule`,
      );
    }
    // Beside a cluster that works; nobody waits for these two as for a restore.
    if (name === 'save' || name === 'schedule') giveWay();
    return action(parsed, file);
  },
};

function chunkTimeoutOf(parsed: Arguments): number {
  return parsed.number('timeout-ms', 1, maxTimeoutMs, chunkTimeoutMs);
}

async function save(parsed: Arguments, file: string): Promise<number> {
  const timeoutMs = chunkTimeoutOf(parsed);
  const saved = await withProgress(parsed, async (onProgress) => {
    const written = await withClient(parsed, async (client) =>
      writeSnapshotFile(file, client.backup({ timeoutMs }), (done, total) =>
        onProgress?.({ phase: 'saving', done, total, unit: 'bytes' }),
      ),
    );
    // Verifies what is on the disk now, and not what came over the network.
    return written.isPlainFile ? inspectSnapshot(file, onProgress) : written;
  });
  return 'contents' in saved ? report(parsed, file, saved) : reportSent(parsed, file, saved);
}

/** A pipe or a device cannot be read back. The report goes to standard error, because FILE may be standard output. */
function reportSent(parsed: Arguments, file: string, { chunks, fileBytes, head, records }: SnapshotSummary): number {
  const { clusterId } = head;
  complain(
    parsed.flag('json')
      ? JSON.stringify({ file, fileBytes, chunks, clusterId, records })
      : `conclave snapshot: ${file}: ${fileBytes} bytes, ${chunks} chunks, ${records} records of cluster ${clusterId}`,
  );
  return exitCode.ok;
}

async function inspect(parsed: Arguments, file: string): Promise<number> {
  try {
    return report(parsed, file, await withProgress(parsed, async (onProgress) => inspectSnapshot(file, onProgress)));
  } catch (error) {
    if (!(error instanceof StorageError) || error.code !== 'bad-snapshot') throw error;
    if (parsed.flag('json')) printJson({ file, whole: false, message: error.found });
    console.error(`conclave snapshot: ${error.message}`);
    return exitCode.negative;
  }
}

function report(
  parsed: Arguments,
  file: string,
  { chunks, contents, fileBytes, head, records }: InspectedSnapshot,
): number {
  const { clusterId, digest, meta, savedAtMs } = head;
  const { id, position } = meta;
  const { compacted, holds, incarnation, keys, leases, revision, sessions } = contents;
  const savedAt = new Date(savedAtMs).toISOString();
  const digestHex = Buffer.from(digest).toString('hex');
  if (parsed.flag('json')) {
    const state = { incarnation, revision, compacted, keys, leases, sessions, holds, records };
    const source = { clusterId, snapshot: id, savedAt, index: position.index, term: position.term };
    printJson({ file, whole: true, fileBytes, chunks, ...source, digest: digestHex, ...state });
    return exitCode.ok;
  }
  printTable([
    ['file', `${file}: ${fileBytes} bytes, ${chunks} chunks, all verified`],
    ['cluster', `${clusterId}, incarnation ${incarnation}`],
    ['saved', `${savedAt}, snapshot ${id}`],
    ['log', `up to entry ${position.index} of term ${position.term}`],
    ['revision', `${revision}; readable from ${compacted} on`],
    [
      'holds',
      `${keys} keys, ${leases} leases, ${sessions} sessions, ${holds} locks and elections, in ${records} records`,
    ],
    ['digest', `${digestHex}, verified`],
  ]);
  return exitCode.ok;
}

async function restore(parsed: Arguments, file: string): Promise<number> {
  const directory = parsed.required('data');
  parsed.required('id');
  const wanted = parsed.number('incarnation', 1, maxIncarnation);
  const options = {
    file,
    directory,
    id: parsed.number('id', 1, 2 ** 32 - 1, 0),
    cluster: parsed.required('cluster'),
    members: parsed.texts('member').map(parseMember),
    ...(wanted === undefined ? {} : { incarnation: wanted }),
  };
  const { clusterId, id, incarnation, keys, revision } = await withProgress(parsed, async (onProgress) =>
    restoreMember({ ...options, onProgress }),
  );
  if (parsed.flag('json')) printJson({ clusterId, id, data: directory, incarnation, revision, keys });
  else {
    console.log(
      `${directory} is member ${id} of ${clusterId}, incarnation ${incarnation}: ${keys} keys at revision ${revision}`,
    );
    console.error(
      'Restore the same file for each of the other members, then run `conclave server` with the same options.',
    );
  }
  return exitCode.ok;
}
