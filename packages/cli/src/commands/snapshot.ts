import { constants, setPriority } from 'node:os';
import { backup } from '@conclave/client/admin';
import { type InspectedSnapshot, inspectSnapshot, restoreMember } from '@conclave/server';
import { type SnapshotSummary, StorageError, writeSnapshotFile } from '@conclave/storage';
import { clientOptions, withClient } from '../client.ts';
import type { Arguments, Command } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printError, printJson, printTable } from '../output.ts';
import { withProgress } from '../progress-line.ts';
import { loadConfiguration } from './server-configuration.ts';
import { schedule } from './snapshot-schedule.ts';

/** Generous, because the first chunk waits for a leader and a checkpoint. */
const chunkTimeoutMs = 30_000;
const maxTimeoutMs = 3_600_000;
const maxIncarnation = 4_096;

const subcommands: Readonly<Record<string, (parsed: Arguments, file: string) => Promise<number>>> = {
  save,
  inspect,
  restore,
  schedule: async (parsed, directory) => schedule(parsed, directory, parseChunkTimeout(parsed)),
};

const connectionFlags = Object.keys(clientOptions).filter((flag) => flag !== 'json');

export const snapshot: Command = {
  name: 'snapshot',
  usage: 'save FILE | inspect FILE | restore FILE FLAGS | schedule DIR',
  summary: [
    'Back up or restore a cluster.',
    '',
    '  save      Back up all acknowledged writes of a running cluster. FILE can be a pipe or /dev/stdout',
    '  inspect   Verify a backup, and exit with 1 if it is corrupt',
    '  restore   Create the data directory of one founding member of a new cluster',
    '  schedule  Save backups periodically, verify each with a test restore, and delete the oldest',
    '',
    'Restore the same file for every member, with the --config file or the --data, --id, --cluster and --member flags',
    'that `conclave server` will use. See docs/operations/disaster.md.',
    'JSON for schedule: {file,keys,revision,removed} per backup',
  ].join('\n'),
  options: {
    config: {
      type: 'string',
      value: 'FILE',
      help: "restore: the member's configuration file",
      default: '$CONCLAVE_CONFIG',
    },
    id: { type: 'string', value: 'N', help: 'restore: ID of this member' },
    cluster: {
      type: 'string',
      value: 'NAME',
      help: 'restore: cluster name; keep the old name to let existing clients reconnect',
    },
    member: {
      type: 'string',
      multiple: true,
      value: 'ID=C,P',
      help: 'restore: ID, client URL and peer URL of a founding member',
    },
    incarnation: {
      type: 'string',
      value: 'N',
      help: 'restore: new incarnation; raise it if you reuse a backup',
      default: "the backup's + 1",
    },
    'revoke-tokens': { type: 'boolean', help: 'restore: revoke all access tokens; use it for every member or none' },
    'every-ms': { type: 'string', value: 'MS', help: 'schedule: interval between backups', default: '3600000' },
    keep: { type: 'string', value: 'N', help: 'schedule: number of backups to keep', default: '24' },
    once: { type: 'boolean', help: 'schedule: save one backup and exit, for cron', conflicts: ['every-ms'] },
    scratch: {
      type: 'string',
      value: 'DIR',
      help: 'schedule: directory for test restores',
      default: 'system temporary directory',
    },
    ...clientOptions,
    data: {
      type: 'string',
      value: 'DIR',
      help: 'save, schedule: data directory of a running member; restore: an empty one',
    },
    'timeout-ms': {
      type: 'string',
      value: 'MS',
      help: 'save, schedule: timeout per chunk',
      default: `${chunkTimeoutMs}`,
    },
  },
  subcommandFlags: {
    save: connectionFlags,
    inspect: [],
    restore: ['config', 'data', 'id', 'cluster', 'member', 'incarnation', 'revoke-tokens'],
    schedule: [...connectionFlags, 'every-ms', 'keep', 'once', 'scratch'],
  },
  run: async (parsed) => {
    const [name = '', file, ...extra] = parsed.positionals;
    const subcommand = Object.hasOwn(subcommands, name) ? subcommands[name] : undefined;
    if (subcommand === undefined || file === undefined || extra.length > 0) {
      throw new UsageError('expected save FILE, inspect FILE, restore FILE or schedule DIR');
    }
    if (name === 'save' || name === 'schedule') lowerCpuPriority();
    return subcommand(parsed, file);
  },
};

function parseChunkTimeout(parsed: Arguments): number {
  return parsed.number('timeout-ms', 1, maxTimeoutMs, chunkTimeoutMs);
}

async function save(parsed: Arguments, file: string): Promise<number> {
  const timeoutMs = parseChunkTimeout(parsed);
  const saved = await withProgress(parsed, async (onProgress) => {
    const written = await withClient(parsed, async (client) =>
      writeSnapshotFile(file, backup(client, { timeoutMs }), (done, total) =>
        onProgress?.({ phase: 'saving', done, total, unit: 'bytes' }),
      ),
    );
    // Read the file back to verify the bytes that reached the disk.
    return written.isPlainFile ? inspectSnapshot(file, onProgress) : written;
  });
  return 'contents' in saved ? report(parsed, file, saved) : reportStreamed(parsed, file, saved);
}

/** A pipe or a device cannot be read back. The report goes to standard error, because FILE may be standard output. */
function reportStreamed(
  parsed: Arguments,
  file: string,
  { chunks, fileBytes, head, records }: SnapshotSummary,
): number {
  const { clusterId } = head;
  printError(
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
    if (parsed.flag('json')) printJson({ file, intact: false, message: error.found });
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
    printJson({ file, intact: true, fileBytes, chunks, ...source, digest: digestHex, ...state });
    return exitCode.ok;
  }
  printTable([
    ['file', `${file}: ${fileBytes} bytes, ${chunks} chunks, all verified`],
    ['cluster', `${clusterId}, incarnation ${incarnation}`],
    ['saved', `${savedAt}, snapshot ${id}`],
    ['log', `up to entry ${position.index} of term ${position.term}`],
    ['revision', `${revision}, history starts at ${compacted}`],
    [
      'contents',
      `${keys} keys, ${leases} leases, ${sessions} sessions, ${holds} locks and elections, in ${records} records`,
    ],
    ['digest', `${digestHex}, verified`],
  ]);
  return exitCode.ok;
}

async function restore(parsed: Arguments, file: string): Promise<number> {
  const { cluster, data: directory, id, members } = loadConfiguration(parsed, process.env);
  if (id === undefined || cluster === undefined) {
    throw new UsageError('a restore founds a new cluster, so it needs --id, --cluster and --member, not a join token');
  }
  const requested = parsed.number('incarnation', 1, maxIncarnation);
  const options = {
    file,
    directory,
    id,
    cluster,
    members,
    revokeTokens: parsed.flag('revoke-tokens'),
    ...(requested === undefined ? {} : { incarnation: requested }),
  };
  const { clusterId, incarnation, keys, previousName, revision } = await withProgress(parsed, async (onProgress) =>
    restoreMember({ ...options, onProgress }),
  );
  if (previousName !== cluster) {
    printError(`conclave snapshot: the backup is of the cluster ${previousName}, so its clients must be restarted`);
  }
  if (parsed.flag('json')) printJson({ clusterId, id, data: directory, incarnation, revision, keys });
  else {
    console.log(
      `restored ${directory} as member ${id} of ${clusterId}, incarnation ${incarnation}: ${keys} keys at revision ${revision}`,
    );
    console.error('Restore the same file for each of the other members, then start them with the same settings.');
  }
  return exitCode.ok;
}

/** Keeps a backup from taking CPU time away from members on the same machine. */
function lowerCpuPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // Some sandboxes forbid this. Continue at normal priority.
  }
}
