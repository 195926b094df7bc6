import { saveSnapshot } from '@conclave/client/admin';
import { type InspectedSnapshot, inspectSnapshot, type RestoredMember, restoreMember } from '@conclave/server';
import { StorageError, writeSnapshotFile } from '@conclave/storage';
import { openStore, parseLocation } from '../backups/location.ts';
import { identifyBackups, isOfCluster, isOneHistory, type ListedBackup } from '../backups/names.ts';
import type { BackupStore } from '../backups/store.ts';
import { sourceFlags, withBackup, withSpool } from '../backups/transfer.ts';
import { withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { given, integer, text, toggle } from '../command-line/flag.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { json, type OutputFlags, printError, printJson, printLine, report } from '../output.ts';
import { withProgress } from '../progress-line.ts';
import { configFlag, loadConfiguration, settingFlags } from './server-configuration.ts';
import { backupFlags, chunkTimeoutMs, lowerCpuPriority, schedule } from './snapshot-schedule.ts';

const maxIncarnation = 4_096;

const sourceDetails =
  'URL is s3://BUCKET/PATH. With a URL, /dev/stdin, --identity or --sha256, $TMPDIR needs room for two copies.';

const save = command({
  summary: 'Back up all acknowledged writes of a running cluster.',
  details: ['FILE can be /dev/stdout. If it is a pipe, $TMPDIR needs room for one copy.'],
  arguments: ['FILE'],
  flags: backupFlags,
  async run(flags, file) {
    lowerCpuPriority();
    let inspected = null as InspectedSnapshot | null;
    const saved = await withProgress(flags, async (onProgress) => {
      const onWritten = (done: number, total: number): void =>
        onProgress?.({ phase: 'saving', done, total, unit: 'bytes' });
      // The bytes that reached the disk are read back before they replace an older backup.
      const verify = async (temporary: string): Promise<void> => {
        inspected = await inspectSnapshot(temporary, onProgress);
      };
      return withSpool(file, async (path) =>
        withClient(flags, async ({ client }) => {
          const chunks = saveSnapshot(client, { timeoutMs: flags.timeoutMs ?? chunkTimeoutMs });
          return writeSnapshotFile(path, chunks, onWritten, path === file ? verify : undefined);
        }),
      );
    });
    if (inspected !== null) return reportContents(flags, file, inspected);
    // A pipe or a device cannot be read back. The report goes to standard error, because FILE may be standard output.
    const { chunks, fileBytes, head, records } = saved;
    printError(
      flags.json
        ? JSON.stringify({ file, fileBytes, chunks, clusterId: head.clusterId, records })
        : `conclave snapshot: ${file}: ${fileBytes} bytes, ${chunks} chunks, ${records} records of cluster ${head.clusterId}`,
    );
  },
});

const list = command({
  summary: 'List the backups that `schedule` has saved, oldest first.',
  details: [
    'If several clusters share the folder, choose one with --cluster, so that the last line is its newest.',
    'An encrypted backup of 1.0.0-rc.4 or earlier does not tell its cluster. Such files are reported on standard error.',
  ],
  json: '{backups}',
  arguments: ['DIR|URL'],
  flags: { cluster: text('NAME', 'list only the backups of the cluster with this name or ID'), json },
  async run(flags, folder) {
    const { cluster } = flags;
    const location = parseLocation(folder);
    using store = await openStore(location);
    const listed = await chooseBackups(store, folder, cluster);
    const backups = listed.map(({ name }) => store.locate(name));
    if (flags.json) printJson({ backups });
    else for (const backup of backups) printLine(backup);
    if (backups.length > 0) return;
    const advice = location.bucket === null ? '' : '. In a bucket with versioning, delete markers can hide them';
    throw new NegativeResult(
      `there are no backups ${cluster === undefined ? '' : `of ${cluster} `}in ${folder}${advice}`,
    );
  },
});

/** Throws unless the last backup is known to be the newest of one cluster, or no backup tells its cluster. */
async function chooseBackups(store: BackupStore, folder: string, cluster: string | undefined): Promise<ListedBackup[]> {
  const all = await identifyBackups(store);
  const chosen = all.filter((backup) => cluster === undefined || isOfCluster(backup, cluster));
  const unknown = all.filter(({ owner }) => owner === null);
  const refuse = (problem: string): UsageError => {
    const newest = new Map([...unknown, ...chosen].map(({ name, owner }) => [owner, store.locate(name)]));
    for (const [owner, file] of newest)
      printError(
        `conclave snapshot: newest of ${owner === null ? 'an unknown cluster' : `--cluster ${owner}`}: ${file}`,
      );
    const advice = unknown.length === 0 ? '' : '. `conclave snapshot inspect` shows the cluster of a file';
    return new UsageError(`${folder} ${problem}${advice}`);
  };
  if (!isOneHistory(chosen))
    throw refuse(`${unknown.length === 0 ? 'has' : 'may have'} backups of several clusters: choose one with --cluster`);
  const [last, lastUnknown] = [chosen.at(-1), unknown.at(-1)];
  if (lastUnknown === undefined) return chosen;
  if (cluster === undefined) {
    printError('conclave snapshot: these backups do not tell their cluster, so inspect one before you restore it');
    return chosen;
  }
  // A whole owner asks for exactly its files. Otherwise a neighbor that is not upgraded would block every listing.
  if (last?.owner !== cluster && lastUnknown.name > (last?.name ?? ''))
    throw refuse(`has a backup of an unknown cluster, which may be the newest of ${cluster}`);
  const newest = store.locate(lastUnknown.name);
  printError(`conclave snapshot: left out ${unknown.length} whose cluster is unknown. The newest is ${newest}`);
  return chosen;
}

const inspect = command({
  summary: 'Verify a backup, and exit with 1 if it is corrupt.',
  details: [sourceDetails],
  arguments: ['FILE|URL'],
  flags: { ...sourceFlags, json },
  async run(flags, file) {
    try {
      const inspected = await withProgress(flags, async (onProgress) =>
        withBackup(file, flags, onProgress, async (local) => inspectSnapshot(local, onProgress)),
      );
      reportContents(flags, file, inspected);
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'bad-snapshot') throw error;
      if (flags.json) printJson({ file, intact: false, message: error.found });
      throw new NegativeResult(error.message);
    }
  },
});

const restore = command({
  summary: 'Create the data directory of one founding member of a new cluster.',
  details: [
    'Restore the same file for every member, with the --config file or the --data, --id, --cluster and --member flags',
    'that `conclave server` will use. Keep the old cluster name to let existing clients reconnect.',
    'A backup cannot tell what happened after it. So every member needs the same --incarnation, and if the backup has',
    'access tokens, the same one of --keep-tokens and --revoke-tokens. Without them, the command explains the choices.',
    sourceDetails,
  ],
  arguments: ['FILE|URL'],
  flags: {
    ...sourceFlags,
    config: configFlag,
    ...settingFlags(['data', 'id', 'advertise', 'cluster', 'members']),
    incarnation: integer('N', 'a number above that of the backup and of every earlier restore', 1, maxIncarnation),
    replace: toggle('if DIR holds a stopped member, rename it to DIR.TIME instead of failing'),
    keepTokens: {
      ...toggle('keep the access tokens, even those revoked after the backup'),
      conflicts: ['revokeTokens'],
    },
    revokeTokens: toggle('revoke all access tokens'),
    json,
  },
  async run(flags, source) {
    const { cluster, data: directory, id, members } = loadConfiguration(flags, process.env);
    if (id === undefined || cluster === undefined) {
      throw new UsageError(
        'a restore founds a new cluster, so it needs --id, --cluster and --member, not a join token',
      );
    }
    const { incarnation, keepTokens, replace, revokeTokens } = flags;
    const choices = given({ incarnation, revokeTokens: keepTokens || revokeTokens ? revokeTokens : undefined });
    const options = { directory, id, cluster, members, replace, ...choices };
    const restored = await withProgress(flags, async (onProgress) =>
      withBackup(source, flags, onProgress, async (file) => restoreMember({ ...options, file, onProgress })),
    );
    const { clusterId, keptTokens, keys, notes, previousData, previousName, revision, revokedTokens } = restored;
    for (const note of notes) printError(`conclave snapshot: note: ${note}`);
    if (previousData !== null) printError(`conclave snapshot: the previous data is now in ${previousData}`);
    if (previousName !== cluster) {
      printError(`conclave snapshot: the backup is of the cluster ${previousName}, so its clients must be restarted`);
    }
    const state = `incarnation ${restored.incarnation}: ${keys} keys at revision ${revision}`;
    const line = `restored ${directory} as member ${id} of ${clusterId}, ${state}`;
    const result = { clusterId, id, data: directory, incarnation, revision, keys, keptTokens, revokedTokens };
    report(flags, result, line);
    if (flags.json) return;
    for (const choice of describeChoices(restored)) printLine(choice);
    printError('Restore the same file with the same choices for each of the other members, then start them.');
  },
});

export const snapshot: Command = {
  summary: 'Back up or restore a cluster.',
  details: ['See docs/operations/disaster.md.'],
  subcommands: { save, schedule, list, inspect, restore },
};

function describeChoices({ incarnation, keptTokens, revision, revokedTokens, savedAtMs }: RestoredMember): string[] {
  const savedAt = new Date(savedAtMs).toISOString();
  let tokens = 'the backup has none';
  if (keptTokens > 0)
    tokens = `kept ${keptTokens}. Any that were revoked after ${savedAt} work again, so revoke them again`;
  if (revokedTokens > 0) tokens = `revoked ${revokedTokens}. Create an admin token with \`conclave auth recover\``;
  return [
    `fences: above ${revision}, and so above those of every incarnation before ${incarnation}. The next restore needs an --incarnation above ${incarnation}`,
    `tokens: ${tokens}`,
    `access rules: as of ${savedAt}. Repeat later blocks, and changes to roles, issuers and the mode`,
  ];
}

function reportContents(flags: OutputFlags, file: string, inspected: InspectedSnapshot): void {
  const { chunks, contents, fileBytes, head, records } = inspected;
  const { clusterId, digest, meta, savedAtMs } = head;
  const { id, position } = meta;
  const { compacted, holds, incarnation, keys, leases, level, revision, sessions } = contents;
  const savedAt = new Date(savedAtMs).toISOString();
  const digestHex = digest.toHex();
  const state = { incarnation, level, revision, compacted, keys, leases, sessions, holds, records };
  const source = { clusterId, snapshot: id, savedAt, index: position.index, term: position.term };
  report(flags, { file, intact: true, fileBytes, chunks, ...source, digest: digestHex, ...state }, [
    ['file', `${file}: ${fileBytes} bytes, ${chunks} chunks, all verified`],
    ['cluster', `${clusterId}, incarnation ${incarnation}, level ${level}`],
    ['saved', `${savedAt}, snapshot ${id}`],
    ['log', `up to entry ${position.index} of term ${position.term}`],
    ['revision', `${revision}`],
    ['history', 'a restore keeps that of documents and the audit trail, but not that of ordinary keys'],
    [
      'contents',
      `${keys} keys, ${leases} leases, ${sessions} sessions, ${holds} locks and elections, in ${records} records`,
    ],
    ['digest', `${digestHex}, verified`],
  ]);
}
