// An interactive shell goes on after an error, unlike the shell of production.test.ts.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryDirectory } from '@conclave/testkit/processes/temporary-directory';
import { shellBlocks } from './shell-blocks.ts';

/** Runs a section of a guide while every remote command fails. Returns the calls, and the output of `epilogue`. */
function runFailing(page: string, heading: string, epilogue = ''): string {
  using directory = temporaryDirectory();
  const script = `
    exec 3>&1
    mkdir conclave-admin backups
    echo 'S1=a S2=b S3=c' > conclave-admin/session.sh
    . conclave-admin/session.sh
    echo intact > production.snapshot
    echo intact > backups/backup-1.snapshot
    for name in conclave ssh kubectl install_conclave configure_conclave start_conclave; do
      eval "$name() { echo $name \\"\\$@\\" >&3; false; }"
    done
    sleep() { exit; }
    ${shellBlocks(page, heading).join('\n')}
    ${epilogue}`;
  const env = { HOME: directory.path, PATH: process.env['PATH'] };
  return spawnSync('bash', ['-c', script], { cwd: directory.path, env, encoding: 'utf8' }).stdout;
}

test('a refused replacement deletes no volume and starts no server', () => {
  const onServers = runFailing('upgrading.md', 'Replacing a member');
  const onKubernetes = runFailing('upgrading.md', 'On Kubernetes');
  for (const calls of [onServers, onKubernetes]) assert.match(calls, /member replace 3.*\n$/);
});

test('a server whose restore failed gets no founding secret, so it cannot found an empty cluster', () => {
  const calls = runFailing('disaster.md', 'Restore a backup');
  assert.match(calls, /snapshot restore/);
  assert.doesNotMatch(calls, /^configure_conclave .*founding\.secret/m);
});

test('a failed restore on Kubernetes stops before it creates a founding secret', () => {
  assert.doesNotMatch(runFailing('disaster.md', 'On Kubernetes'), /create secret/);
});

test('a failed export leaves the last backup intact', () => {
  const calls = runFailing('disaster.md', 'Recover from a lost majority', 'cat production.snapshot');
  assert.match(calls, /data export.*^intact$/ms);
});
