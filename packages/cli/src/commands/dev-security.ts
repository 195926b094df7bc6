// The certificate and the admin token of `conclave dev --secure`. Both are reused across restarts.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ConclaveError, connect } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { writeOutputFile } from '@conclave/files/output';
import { adminSocketPath } from '@conclave/server';
import { defaultCertificateDays, writeCertificate } from '../certificate-directory.ts';
import { quoteForShell } from '../output.ts';
import { isWindows } from '../platform.ts';

const principal = 'dev';

export class DevSecurity {
  /** Absolute path of the CA's certificate. */
  readonly ca: string;
  /** Absolute path of the admin token. */
  readonly tokenFile: string;
  readonly #certificates: string;

  constructor(data: string) {
    this.#certificates = resolve(data, 'certs');
    this.ca = join(this.#certificates, 'ca.crt');
    this.tokenFile = resolve(data, 'admin.token');
  }

  /** Creates or renews the certificate, and returns the flags for `conclave server`. */
  async prepareMembers(): Promise<string[]> {
    const hosts = ['localhost', '127.0.0.1', '::1'];
    const { cert, key } = await writeCertificate(this.#certificates, hosts, defaultCertificateDays);
    return ['--tls-cert', cert, '--tls-key', key, '--enforce-access'];
  }

  /** Writes a new admin token unless this running member accepts the one in the file. */
  async ensureToken(clientUrl: string, directory: string): Promise<void> {
    if (await this.#hasValidToken(clientUrl)) return;
    await using client = await connect({ endpoints: [`unix:${adminSocketPath(directory)}`], namespace: '' });
    const { token } = await createToken(client, principal, { roles: ['admin'], ttlMs: null, note: 'conclave dev' });
    await writeOutputFile(this.tokenFile, `${token}\n`);
  }

  async #hasValidToken(clientUrl: string): Promise<boolean> {
    const credentials = existsSync(this.tokenFile) ? (await readFile(this.tokenFile, 'utf8')).trim() : '';
    if (credentials === '') return false;
    try {
      await (
        await connect({ endpoints: [clientUrl], ca: await readFile(this.ca), credentials, namespace: '' })
      ).close();
      return true;
    } catch (error) {
      if (ConclaveError.is(error, 'UNAUTHENTICATED')) return false;
      throw error;
    }
  }

  /** Returns the lines that follow the dashboard's address in the greeting. */
  instructions(endpoints: readonly string[]): string[] {
    return [
      `  Accept the browser's warning about the certificate, then sign in with the token in ${this.tokenFile}`,
      '',
      'Try these in another terminal:',
      `  ${formatAssignment('CONCLAVE_ENDPOINTS', endpoints.join(','))}`,
      `  ${formatAssignment('CONCLAVE_CA', this.ca)}`,
      `  ${formatAssignment('CONCLAVE_TOKEN_FILE', this.tokenFile)}`,
      "  npx conclave role set payments 'keys read,write payments/'",
      '  npx conclave token create billing --role payments --out billing.token',
      '  npx conclave put payments/limit 100 --token-file billing.token',
      '  npx conclave put greeting hello --token-file billing.token   # denied',
    ];
  }
}

/** Returns the line that sets an environment variable in a Unix shell, or on Windows in PowerShell. */
function formatAssignment(name: string, value: string): string {
  return isWindows ? `$env:${name} = '${value.replaceAll("'", "''")}'` : `export ${name}=${quoteForShell(value)}`;
}
