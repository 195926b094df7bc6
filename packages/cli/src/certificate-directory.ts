// A directory with a certificate authority (ca.crt, ca.key) and the certificates that it has issued.
import { createPrivateKey, randomUUID, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openOutputFile } from '@conclave/output-file';
import { createAuthority, issueCertificate, type KeyedCertificate } from '@conclave/server';
import { UsageError } from './exit.ts';

export const authorityDays = 3_650;
export const defaultCertificateDays = 365;

/** The paths of a certificate, its key and its authority's certificate. */
export interface WrittenCertificate {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  /** ISO 8601. */
  readonly expiresAt: string;
}

/** Creates or replaces a certificate, in files named after its first host. Never replaces the authority. */
export async function writeCertificate(
  directory: string,
  hosts: readonly string[],
  days: number,
): Promise<WrittenCertificate> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const ca = join(directory, 'ca');
  const issued = await issueCertificate(await openAuthority(ca), hosts, days);
  const stem = join(directory, (hosts[0] ?? '').replaceAll(/[*:]/g, '_').replace(/^ca$/, 'ca-host'));
  await replaceFile(`${stem}.key`, issued.key, 0o600);
  await replaceFile(`${stem}.crt`, issued.cert, 0o644);
  const expiresAt = new Date(new X509Certificate(issued.cert).validTo).toISOString();
  return { cert: `${stem}.crt`, key: `${stem}.key`, ca: `${ca}.crt`, expiresAt };
}

async function openAuthority(stem: string): Promise<KeyedCertificate> {
  const [certFile, keyFile] = [`${stem}.crt`, `${stem}.key`];
  if (!existsSync(certFile) && !existsSync(keyFile)) {
    const { cert, key } = await createAuthority(`Conclave CA ${randomUUID().slice(0, 8)}`, authorityDays);
    await writeFile(keyFile, key, { mode: 0o600, flag: 'wx', flush: true });
    await writeFile(certFile, cert, { mode: 0o644, flag: 'wx', flush: true });
  }
  try {
    const authority = { cert: await readFile(certFile, 'utf8'), key: await readFile(keyFile, 'utf8') };
    const [certificate, key] = [new X509Certificate(authority.cert), createPrivateKey(authority.key)];
    if (!certificate.ca) throw new Error('it is not a CA certificate');
    if (!certificate.checkPrivateKey(key)) throw new Error(`${keyFile} is not its key`);
    if (key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw new Error('its key is not a P-256 key');
    if (Date.parse(certificate.validTo) < Date.now()) throw new Error(`it expired on ${certificate.validTo}`);
    return authority;
  } catch (error) {
    throw new UsageError(
      `cannot sign with ${certFile}: ${(error as Error).message}. For a new CA, use an empty directory`,
    );
  }
}

async function replaceFile(path: string, text: string, mode: number): Promise<void> {
  await using file = await openOutputFile(path, { mode });
  await file.write(Buffer.from(text));
  await file.commit();
}
