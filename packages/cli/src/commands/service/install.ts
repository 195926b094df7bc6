// Makes the changes of `conclave service install`. Every step can be repeated, also while the member runs.
import { type ExecFileOptions, execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { makeDirectory, writeOutputFile } from '@conclave/files/output';
import { messageOf } from '@conclave/formats';
import { readConfigurationFile } from '@conclave/server';
import { UsageError } from '../../exit.ts';
import {
  assertCanStart,
  assertFitsData,
  assertReachable,
  configure,
  type Place,
  withValidCertificate,
} from './configuration.ts';

const user = 'conclave';
const configurationDirectory = '/etc/conclave';
export const configurationFile: string = join(configurationDirectory, 'conclave.json');
const unitDirectory = '/etc/systemd/system';
/** Where systemd looks for the program of a service. */
const servicePath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin';

const packageFile = new URL(import.meta.resolve('#package.json'));

/** @param place `null` keeps the configuration as it is. */
export async function installService(place: Place | null, isBeforeRestore: boolean): Promise<void> {
  // The test that sd_booted(3) makes.
  if (!existsSync('/run/systemd/system')) throw new UsageError('this machine does not run systemd');
  if (process.geteuid?.() !== 0) throw new UsageError('only root can install the service');
  if (place === null && !existsSync(configurationFile))
    throw new UsageError(`${configurationFile} does not exist, so --host is required`);

  await run('systemd-sysusers', ['--inline', `u ${user} - Conclave`]);
  await assertServiceRunsThisRelease();
  if (place !== null) await writeConfiguration(place, isBeforeRestore);
  // The member can read its keys, but cannot change its own configuration.
  await run('chown', ['-R', `root:${user}`, configurationDirectory]);
  await run('chmod', ['-R', 'u=rwX,g=rX,o=', configurationDirectory]);
  // systemd would create this only at the first start, but a restore comes before that.
  await run('install', ['-d', '-m', '700', '-o', user, '-g', user, '/var/lib/conclave']);
  await copyUnits();
  await run('systemctl', ['daemon-reload']);
  await run('systemctl', ['enable', 'conclave.service']);
}

/** Catches a version manager such as nvm, a strict umask during `npm install`, and an older copy on the path. */
async function assertServiceRunsThisRelease(): Promise<void> {
  const { version } = JSON.parse(await readFile(packageFile, 'utf8')) as { version: string };
  const [uid, gid] = [Number(await run('id', ['-u', user])), Number(await run('id', ['-g', user]))];
  const output = await run('conclave', ['version'], { uid, gid, cwd: '/', env: { PATH: servicePath } }).catch(
    messageOf,
  );
  if (output === version) return;
  throw new UsageError(
    `the user ${user} must be able to run release ${version} from ${servicePath}, got ${JSON.stringify(output)}. ` +
      'Install Node.js and @conclave/cli for all users, with umask 022',
  );
}

async function writeConfiguration(place: Place, isBeforeRestore: boolean): Promise<void> {
  const previous = existsSync(configurationFile) ? readConfigurationFile(configurationFile) : {};
  const configured = configure(place, previous);
  await assertReachable(configured, place);
  if (!isBeforeRestore) await assertFitsData(configured, previous);
  const fields = await withValidCertificate(configured, place.host, configurationDirectory);
  // A restored member gets its founding secret only after the restore.
  if (!isBeforeRestore) await assertCanStart(fields, configurationDirectory);
  await makeDirectory(configurationDirectory);
  await writeOutputFile(configurationFile, `${JSON.stringify(fields, null, 2)}\n`);
}

async function copyUnits(): Promise<void> {
  const source = new URL('systemd/', packageFile);
  for (const name of await readdir(source)) {
    await writeOutputFile(join(unitDirectory, name), await readFile(new URL(name, source), 'utf8'), { mode: 0o644 });
  }
}

/** Returns the program's output. Rejects with its error output if it fails. */
async function run(program: string, args: readonly string[], options: ExecFileOptions = {}): Promise<string> {
  const { stdout } = await promisify(execFile)(program, args, { ...options, encoding: 'utf8' });
  return stdout.trim();
}
