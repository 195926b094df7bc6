import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@conclave/server';

const validDays = 7;

export interface Certificate {
  /** The authority's certificate as PEM text. */
  readonly ca: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** Gives another system's servers the same kind of certificate that Conclave's members have. */
export async function writeCertificate(directory: string): Promise<Certificate> {
  const authority = await createAuthority('bench', validDays);
  const { cert, key } = await issueCertificate(authority, ['127.0.0.1', 'localhost'], validDays);
  const [certFile, keyFile] = [join(directory, 'tls.crt'), join(directory, 'tls.key')];
  await Promise.all([writeFile(certFile, cert), writeFile(keyFile, key)]);
  return { ca: authority.cert, certFile, keyFile };
}
