import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { authorityDays, defaultCertificateDays, writeCertificate } from '../certificate-directory.ts';
import { type Arguments, type Command, runSubcommand } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printError, printJson, printTable } from '../output.ts';

const dayMs = 86_400_000;

export const certs: Command = {
  name: 'certs',
  usage: 'create --ca DIR HOST…',
  summary: [
    'Create TLS certificates for members.',
    '',
    'Writes HOST.crt and HOST.key to DIR for each HOST, which is a DNS name or an IP address. To give one certificate',
    'several names, separate them with commas: db1.example,10.0.0.1.',
    '',
    'The first run also creates a certificate authority (CA): ca.crt and ca.key. Run the command again to renew',
    'certificates or to add a member. To sign with your own CA, put its unencrypted key in ca.key, and its certificate',
    'and those above it in ca.crt.',
  ].join('\n'),
  options: {
    ca: { type: 'string', value: 'DIR', help: 'directory of the CA and the certificates' },
    days: { type: 'string', value: 'N', help: 'lifetime of the certificates', default: `${defaultCertificateDays}` },
    json: { type: 'boolean', help: 'print JSON' },
  },
  run: async (parsed) => runSubcommand({ create }, parsed),
};

async function create(parsed: Arguments): Promise<number> {
  const directory = parsed.required('ca');
  const days = parsed.number('days', 1, authorityDays, defaultCertificateDays);
  const hostLists = parsed.positionals.slice(1).map((list) => list.split(',').map(parseHost));
  if (hostLists.length === 0) throw new UsageError(`usage: conclave certs ${certs.usage}`);
  const repeated = hostLists.map(([first]) => first).find((first, i, all) => all.indexOf(first) !== i);
  if (repeated !== undefined) throw new UsageError(`each certificate needs its own first name, got ${repeated} twice`);
  // Certificates have no milliseconds.
  const wantedMs = Date.now() + days * dayMs - 1_000;
  const certificates = [];
  for (const hosts of hostLists) certificates.push({ hosts, ...(await writeCertificate(directory, hosts, days)) });
  if (certificates.some(({ expiresAt }) => Date.parse(expiresAt) < wantedMs)) {
    printError(`warning: the certificates last less than ${days} days, because the CA expires before then`);
  }
  if (parsed.flag('json')) {
    printJson({ certificates });
    return exitCode.ok;
  }
  printTable([
    ['HOSTS', '--tls-cert', '--tls-key', 'EXPIRES'],
    ...certificates.map(({ cert, expiresAt, hosts, key }) => [hosts.join(','), cert, key, expiresAt.slice(0, 10)]),
  ]);
  console.log(`\nGive clients ${certificates[0]?.ca}. Keep ca.key off the members: it can impersonate any of them.`);
  return exitCode.ok;
}

function parseHost(text: string): string {
  if (isIP(text) === 4) return text;
  if (isIP(text) === 6 && !text.includes('%')) return new URL(`ws://[${text}]`).hostname.slice(1, -1);
  const name = /[/\\?#]/.test(text) ? '' : domainToASCII(text);
  if (isIP(name) === 0 && /^(?:\*\.)?[\w-]{1,63}(?:\.[\w-]{1,63})*$/.test(name)) return name;
  throw new UsageError(`HOST must be a DNS name or an IP address without a port, got ${JSON.stringify(text)}`);
}
