import { credentialFile, readText } from '@conclave/files/input';
import { parseHost } from '../certificate-directory.ts';
import { type Command, command } from '../command-line/command.ts';
import { parsed, text, toggle, type ValuesOf } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { readInput } from '../input.ts';
import { printLine } from '../output.ts';
import type { Place } from './service/configuration.ts';
import { configurationFile, installService } from './service/install.ts';

const installFlags = {
  host: parsed('HOST', 'DNS name or IP address of this server', (_label, value) => parseHost(value)),
  cluster: text('NAME', 'cluster name, the same on all members'),
  join: {
    ...text('TOKEN', 'join an existing cluster with this token, or - to read it from stdin'),
    conflicts: ['cluster'],
  },
  beforeRestore: toggle('ignore the data directory and the secrets, because a restore follows'),
};

const install = command({
  summary: 'Install or update the systemd service on this server. Run it as root.',
  details: [
    'Creates the user conclave, lets it read /etc/conclave, and enables conclave.service without starting it. Also',
    'installs conclave-backup.timer, which stays off until you enable it.',
    '',
    `With --host, it writes this server's place in the cluster to ${configurationFile}, and keeps the`,
    'other settings there. FOUNDER… are the hosts of all founding members, in the same order on every server.',
    'The member uses the ports 7400 and 7500, and the files HOST.crt, HOST.key and founding.secret in /etc/conclave.',
    'A certificate that the file already names stays, as long as it is valid for HOST.',
    'It refuses a place that does not fit the member in the data directory.',
  ],
  arguments: ['[FOUNDER…]'],
  usage: '[--host HOST (--cluster NAME FOUNDER… | --join TOKEN)]',
  flags: installFlags,
  async run(flags, founders) {
    await installService(await parsePlace(flags, founders.map(parseHost)), flags.beforeRestore);
    printLine(`installed conclave.service, which reads ${configurationFile} when it starts`);
  },
});

export const service: Command = {
  summary: 'Run a member as a systemd service.',
  details: ['See docs/operations/production.md.'],
  subcommands: { install },
};

/** Returns `null` if the server keeps its place. */
async function parsePlace(
  { cluster, host, join }: ValuesOf<typeof installFlags>,
  founders: readonly string[],
): Promise<Place | null> {
  if (host === undefined) {
    if (cluster === undefined && join === undefined && founders.length === 0) return null;
    throw new UsageError('--host is required with --cluster, --join or founders');
  }
  if (join !== undefined) {
    if (founders.length > 0) throw new UsageError(`--join takes no founders, got ${founders.join(' ')}`);
    const token = join === '-' ? await readFirstLine() : join;
    if (/^\S+$/.test(token)) return { host, token };
    throw new UsageError('--join must be the token from `conclave member add` or `conclave member replace`');
  }
  if (cluster === undefined) throw new UsageError('--host requires --cluster NAME and the founders, or --join');
  if (!founders.includes(host))
    throw new UsageError(`the founders must include --host ${host}, got ${founders.join(' ') || 'none'}`);
  if (new Set(founders).size < founders.length)
    throw new UsageError(`each founder needs its own host, got ${founders.join(' ')}`);
  return { host, cluster, founders };
}

async function readFirstLine(): Promise<string> {
  return (await readInput('the join token', readText(untilLineEnd(), credentialFile))).trim();
}

/** Does not wait for the end of the input, because `member replace` keeps its pipe open until the member has joined. */
async function* untilLineEnd(): AsyncGenerator<Uint8Array> {
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    const end = chunk.indexOf('\n');
    yield end === -1 ? chunk : chunk.subarray(0, end);
    if (end !== -1) return;
  }
}
