// An interactive shell goes on after an error, unlike the shell of production.test.ts.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { shellBlocks } from './shell-blocks.ts';

/** Runs blocks of a guide while every remote command fails. Returns the calls and the output. */
function runFailing(...blocks: readonly string[]): string {
  using directory = temporaryDirectory();
  const script = `
    exec 3>&1
    mkdir conclave-admin backups
    echo 'S1=a S2=b S3=c' > conclave-admin/session.sh
    . conclave-admin/session.sh
    echo intact > production.snapshot
    echo intact > backups/backup-1.snapshot
    for name in conclave ssh install_conclave configure_conclave start_conclave; do
      eval "$name() { echo $name \\"\\$@\\" >&3; false; }"
    done
    sleep() { exit; }
    ${blocks.join('\n')}`;
  const env = { HOME: directory.path, PATH: process.env['PATH'] };
  return spawnSync('bash', ['-c', script], { cwd: directory.path, env, encoding: 'utf8' }).stdout;
}

test('a refused replacement starts no server', () => {
  assert.match(runFailing(...shellBlocks('upgrading.md', 'Replacing a member')), /member replace 3.*\n$/);
});

test('a server whose restore failed gets no founding secret, so it cannot found an empty cluster', () => {
  const calls = runFailing(...shellBlocks('disaster.md', 'Restore a backup'));
  assert.match(calls, /snapshot restore/);
  assert.doesNotMatch(calls, /^configure_conclave .*founding\.secret/m);
});

test('a failed export leaves the last backup intact', () => {
  const calls = runFailing(...shellBlocks('disaster.md', 'Recover from a lost majority'), 'cat production.snapshot');
  assert.match(calls, /data export.*^intact$/ms);
});
