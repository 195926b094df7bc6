import { dayMs } from '@conclave/formats';
import { authorityDays, defaultCertificateDays, parseHost, writeCertificate } from '../certificate-directory.ts';
import { type Command, command } from '../command-line/command.ts';
import { duration, toggle, withDefault } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { json, printError, report } from '../output.ts';

const defaultTtlMs = defaultCertificateDays * dayMs;

const create = command({
  summary: 'Create or renew certificates.',
  details: [
    'Writes HOST.crt and HOST.key to DIR for each HOST, which is a DNS name or an IP address. To give one certificate',
    'several names, separate them with commas: db1.example,10.0.0.1.',
    '',
    'The first run also creates a certificate authority (CA): ca.crt and ca.key. To sign with your own CA, put its',
    'unencrypted key in ca.key, and its certificate and those above it in ca.crt.',
    '',
    'A later run keeps a certificate with the same names, CA and lifetime, until two thirds of it have passed.',
  ],
  arguments: ['DIR', 'HOST…'],
  flags: {
    ttlMs: withDefault(duration('lifetime of the certificates', dayMs, authorityDays * dayMs), defaultTtlMs),
    renew: toggle('replace existing certificates and their keys now'),
    json,
  },
  async run(flags, directory, operands) {
    const days = flags.ttlMs / dayMs;
    const hostLists = operands.map((list) => list.split(',').map(parseHost));
    const repeated = hostLists.map(([first]) => first).find((first, i, all) => all.indexOf(first) !== i);
    if (repeated !== undefined)
      throw new UsageError(`each certificate needs its own first name, got ${repeated} twice`);
    // Certificates have no milliseconds.
    const wantedMs = Date.now() + flags.ttlMs - 1_000;
    const certificates = [];
    for (const hosts of hostLists)
      certificates.push({ hosts, ...(await writeCertificate(directory, hosts, days, flags.renew)) });
    if (certificates.some(({ expiresAt, kept }) => !kept && Date.parse(expiresAt) < wantedMs)) {
      printError(`warning: the certificates last less than ${days} days, because the CA expires before then`);
    }
    report(flags, { certificates }, [
      ['HOSTS', '--tls-cert', '--tls-key', 'EXPIRES', ''],
      ...certificates.map((one) => [
        one.hosts.join(','),
        one.cert,
        one.key,
        one.expiresAt.slice(0, 10),
        one.kept ? 'unchanged' : '',
      ]),
    ]);
    if (flags.json) return;
    console.log(`\nGive clients ${certificates[0]?.ca}. Keep ca.key off the members: it can impersonate any of them.`);
  },
});

export const cert: Command = { summary: 'Create TLS certificates for members.', subcommands: { create } };
