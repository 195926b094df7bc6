// A directory with a certificate authority (ca.crt, ca.key) and the certificates that it has issued.
import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { domainToASCII } from 'node:url';
import { makeDirectory, resolveDestination, writeOutputFile } from '@conclave/files/output';
import { CertificateChain, createAuthority, issueCertificate } from '@conclave/server';
import { UsageError } from './exit.ts';
import { reportRemoved } from './output.ts';

export const authorityDays = 3_650;
export const defaultCertificateDays = 365;
/** Two certificates with the same requested lifetime can differ by the time that it takes to sign one. */
const lifetimeToleranceMs = 60_000;

/** The paths of a certificate, its key and its authority's certificate. */
export interface WrittenCertificate {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  /** ISO 8601. */
  readonly expiresAt: string;
  /** Whether the files already existed and were left as they are. */
  readonly kept: boolean;
}

/** Returns a DNS name or an IP address in the form that a certificate holds. */
export function parseHost(host: string): string {
  if (isIP(host) === 4) return host;
  if (isIP(host) === 6 && !host.includes('%')) return new URL(`ws://[${host}]`).hostname.slice(1, -1);
  const name = /[/\\?#]/.test(host) ? '' : domainToASCII(host);
  if (isIP(name) === 0 && /^(?:\*\.)?[\w-]{1,63}(?:\.[\w-]{1,63})*$/.test(name)) return name;
  throw new UsageError(`HOST must be a DNS name or an IP address without a port, got ${JSON.stringify(host)}`);
}

/** Returns the name of the files of a certificate whose first host is `host`, without their extension. */
export function certificateName(host: string): string {
  return host.replaceAll(/[*:]/g, '_').replace(/^ca$/, 'ca-host');
}

/**
 * Creates or replaces a certificate, in files named after its first host. Keeps one that is as good as a new one,
 * unless `renew` is set. Never replaces the authority.
 */
export async function writeCertificate(
  directory: string,
  hosts: readonly string[],
  days: number,
  renew = false,
): Promise<WrittenCertificate> {
  await makeDirectory(directory);
  const ca = join(directory, 'ca');
  await ensureAuthority(ca);
  const issued = await issue(ca, hosts, days);
  const stem = join(directory, certificateName(hosts[0] ?? ''));
  const [cert, key] = [`${stem}.crt`, `${stem}.key`];
  // Refuses a key that another user planted. Files that are missing or damaged are replaced.
  await resolveDestination(key);
  const existing = await CertificateChain.read(cert, key).catch(() => null);
  const kept = existing !== null && !renew && isAsGood(existing, issued) ? existing : null;
  if (kept === null) {
    await writeOutputFile(key, issued.key);
    await writeOutputFile(cert, issued.path.join(''), { mode: 0o644 });
    if (existing !== null) reportRemoved('name', namesOf(existing), namesOf(issued));
  }
  return {
    cert,
    key,
    ca: `${ca}.crt`,
    expiresAt: new Date((kept ?? issued).leaf.validTo).toISOString(),
    kept: kept !== null,
  };
}

/** Returns whether both have the same names, authorities and lifetime, and `existing` has a third of it left. */
function isAsGood(existing: CertificateChain, issued: CertificateChain): boolean {
  const identify = ({ leaf, path }: CertificateChain): string => [leaf.subjectAltName, ...path.slice(1)].join();
  const lifetimeMs = ({ leaf }: CertificateChain): number => Date.parse(leaf.validTo) - Date.parse(leaf.validFrom);
  if (identify(existing) !== identify(issued)) return false;
  // The expiry of the CA limits both.
  if (existing.leaf.validTo === issued.leaf.validTo) return true;
  const isDue = existing.expiresAtMs - Date.now() < lifetimeMs(existing) / 3;
  return !isDue && Math.abs(lifetimeMs(existing) - lifetimeMs(issued)) < lifetimeToleranceMs;
}

function namesOf({ leaf }: CertificateChain): string[] {
  return leaf.subjectAltName?.split(', ').map((name) => name.replace(/^[^:]*:/, '')) ?? [];
}

async function ensureAuthority(stem: string): Promise<void> {
  const [certFile, keyFile] = [`${stem}.crt`, `${stem}.key`];
  // An authority that another user planted would let that user impersonate every member.
  const files = [await resolveDestination(certFile), await resolveDestination(keyFile)];
  if (files.every(({ stats }) => stats === null)) {
    const { cert, key } = await createAuthority(`Conclave CA ${randomUUID().slice(0, 8)}`, authorityDays);
    await writeFile(keyFile, key, { mode: 0o600, flag: 'wx', flush: true });
    await writeFile(certFile, cert, { mode: 0o644, flag: 'wx', flush: true });
  }
}

/** Checks the result as a member will, because a company's CA may be restricted to certain names or purposes. */
async function issue(stem: string, hosts: readonly string[], days: number): Promise<CertificateChain> {
  try {
    const { key, leaf, path } = await CertificateChain.read(`${stem}.crt`, `${stem}.key`);
    if (!leaf.ca) throw new Error('it is not a CA certificate');
    if (Date.parse(leaf.validTo) < Date.now()) throw new Error(`it expired on ${leaf.validTo}`);
    const issued = CertificateChain.parse(await issueCertificate({ cert: path.join(''), key }, hosts, days));
    const problem = await issued.findProblem();
    if (problem !== null) throw new Error(`the new certificate ${problem}`);
    return issued;
  } catch (error) {
    throw new UsageError(
      `cannot sign with ${stem}.crt: ${(error as Error).message}. For a new CA, use an empty directory`,
    );
  }
}
