// `npm run freeze` saves what the current version stores and sends, for all later versions to open.
// An argument names another folder than `packages/e2e/frozen/VERSION`.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { defaultTuning } from '@conclave/member/src/tuning.ts';
import { exportData, verifyData } from '@conclave/server';
import { root } from '@conclave/tooling/workspace';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { runJson } from './cluster-access.ts';
import { listFrames } from './frames.ts';
import {
  lastingQueries,
  otherQueries,
  settleAfterRestart,
  storeBlob,
  storeDocuments,
  storeJobs,
  storeKeysAndLocks,
  storeSettings,
} from './frozen-contents.ts';
import { type Credentials, type Expected, FrozenRelease } from './frozen-release.ts';
import { level2Queries, storeLevel2Contents } from './level-2-contents.ts';
import { storeLevel3Contents } from './level-3-contents.ts';
import { LoneMember } from './lone-member.ts';
import { listPublicNames } from './public-names.ts';

/** The disk reserve is large and empty, and LevelDB never reads its own logs. */
const omittedFiles = /^(?:reserve|LOG|LOG\.old|.*\.sock)$/;

const { version } = JSON.parse(readFileSync(join(root, 'packages/cli/package.json'), 'utf8')) as { version: string };
const release = new FrozenRelease(version, process.argv[2]);
if (existsSync(release.folder)) {
  console.error(`${release.folder} exists, and a frozen release never changes.`);
  process.exit(2);
}

using temporary = temporaryDirectory();
const path = (name: string): string => join(temporary.path, name);
// The release gets its folder only when it is complete.
const draft = new FrozenRelease(version, path('draft'));
mkdirSync(draft.folder);
await describeFiles(await writeFiles());
writeLines(
  draft.framesFile,
  listFrames().map((frame) => JSON.stringify(frame)),
);
writeLines(draft.checksumFile, draft.computeChecksums());
cpSync(draft.folder, release.folder, { recursive: true });
console.error(`Wrote ${release.folder}.`);

/** Runs a cluster, and saves its backups and its data directory. */
async function writeFiles(): Promise<Credentials> {
  const identity = await generateIdentity();
  const recipient = await identityToRecipient(identity);
  writeLines(draft.identityFile, ['# This key protects nothing but test data.', identity]);
  await using receiver = await WebhookReceiver.start();
  const directory = path('member');
  // From now on, only a backup and a clean stop write a checkpoint. All else stays in the log, for a reader to apply.
  defaultTuning.checkpointIntervalMs = 3_600_000;

  const credentials = await storeLastingData(directory, receiver, recipient);
  const { admin } = credentials;
  // The restart gives LevelDB table files as well as write-ahead logs.
  await using member = await LoneMember.start(directory);
  await settleAfterRestart(member, admin);
  await using _checkpointed = await storeKeysAndLocks(member, admin, 'checkpointed/');
  await member.run(admin, ['snapshot', 'save', draft.backup]);
  await member.run(admin, ['snapshot', 'schedule', path('backups'), '--once', '--recipient', recipient]);
  cpSync(
    join(path('backups'), readdirSync(path('backups')).find((name) => name.endsWith('.age'))!),
    draft.encryptedBackup,
  );
  await storeBlob(member, admin, path('later-backup'));
  await using _logged = await storeKeysAndLocks(member, admin, 'logged/');
  // The member is idle and shares this thread, so the copy is what a crash would leave.
  cpSync(directory, draft.data, { recursive: true, filter: (file) => !omittedFiles.test(basename(file)) });
  writeLines(draft.namesFile, await listPublicNames(member.endpoint));
  return credentials;
}

async function storeLastingData(directory: string, receiver: WebhookReceiver, recipient: string): Promise<Credentials> {
  await using member = await LoneMember.start(directory, [receiver.webhook]);
  const credentials = await storeSettings(member);
  await using author = await member.connect(credentials.admin);
  await using reviewer = await member.connect(credentials.reviewer);
  await storeDocuments(author, reviewer, recipient);
  await storeJobs(author);
  await storeLevel2Contents(member, credentials.admin);
  await storeLevel3Contents(member, credentials.admin);
  return credentials;
}

/** Opens the saved files as the tests do, and records what this version finds in them. */
async function describeFiles(credentials: Credentials): Promise<void> {
  draft.copyData(path('copy'));
  const verified = await verifyData(path('copy'));
  assert.ok(
    verified.checkpointed > 0 && verified.checkpointed < verified.log.last,
    'the log must continue after a checkpoint',
  );
  assert.equal(verified.contents.sessions, 4, 'only the holders and waiters, with their long TTL, have a session');
  const { head } = await exportData(path('copy'), path('export'));
  await using started = await LoneMember.start(path('copy'));
  await using restored = await LoneMember.restore(draft, path('restored'), credentials.admin);
  const expected: Expected = {
    credentials,
    verified,
    digest: head.digest.toHex(),
    backup: await runJson(['snapshot', 'inspect', draft.backup]),
    started: await started.answer(credentials.admin, [...lastingQueries, ...otherQueries, ...level2Queries]),
    restored: await restored.answer(credentials.admin, lastingQueries),
  };
  writeLines(draft.expectedFile, [JSON.stringify(expected, null, 1)]);
}

function writeLines(file: string, lines: readonly string[]): void {
  writeFileSync(file, `${lines.join('\n')}\n`);
}
