// Certificates as a company's PKI issues them. They come from the openssl program, not from the code under test.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KeyedCertificate } from '@conclave/server';

interface Profile {
  /** With 0, the certificate expires at once. Newer versions of openssl refuse a negative number. */
  readonly days?: number;
  /** PEM text. Default: a new P-256 key. */
  readonly key?: string;
  /** Lines for openssl's extension file. Each replaces the default of the same name. */
  readonly extensions?: readonly string[];
  readonly digest?: string;
}

interface ClientProfile extends Pick<Profile, 'extensions' | 'key'> {
  /** Unix times. By default, the certificate is valid from an hour ago until tomorrow. */
  readonly fromMs?: number;
  readonly untilMs?: number;
}

/** Only `openssl ca` can set exact dates, and it needs this configuration. */
const caSettings = '[ca]\ndefault_ca=test\n[test]\ndatabase=index\nnew_certs_dir=.\nserial=serial\npolicy=any\n[any]';

export class OpensslPki {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Issues a CA certificate, which is a root if `issuer` is `null`. */
  authority(name: string, issuer: KeyedCertificate | null, profile: Profile = {}): KeyedCertificate {
    const defaults = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign,cRLSign'];
    return this.#issue(name, issuer, defaults, { days: 3_650, ...profile });
  }

  /** Issues a certificate for 127.0.0.1, which is self-signed if `issuer` is `null`. */
  server(issuer: KeyedCertificate | null, profile: Profile = {}): KeyedCertificate {
    return this.#issue('member', issuer, ['subjectAltName=IP:127.0.0.1', 'extendedKeyUsage=serverAuth'], profile);
  }

  /** Issues a client certificate for a subject without spaces, such as `/O=Example/CN=app`. */
  client(subject: string, issuer: KeyedCertificate, profile: ClientProfile = {}): KeyedCertificate {
    const { fromMs = Date.now() - 3_600_000, untilMs = Date.now() + 86_400_000 } = profile;
    const { extensions = [], key = this.key('EC', 'ec_paramgen_curve:P-256') } = profile;
    const [start, end] = [fromMs, untilMs].map((ms) => new Date(ms).toISOString().replaceAll(/[-:T]|\.\d+/g, ''));
    const signer = '-config settings -cert issuer -keyfile issuer -md sha256 -rand_serial -batch -notext -preserveDN';
    const cert = this.run(`ca -in request ${signer} -startdate ${start} -enddate ${end} -extfile extensions`, {
      request: this.run(`req -new -key key -utf8 -subj ${subject}`, { key }).toString(),
      issuer: issuer.cert + issuer.key,
      extensions: ['extendedKeyUsage=clientAuth', ...extensions].join('\n'),
      settings: caSettings,
      index: '',
    });
    return { key, cert: cert.toString() };
  }

  /** Returns a new private key, such as `key('RSA', 'rsa_keygen_bits:2048')`. */
  key(algorithm: string, ...options: readonly string[]): string {
    return this.run([`genpkey -algorithm ${algorithm}`, ...options].join(' -pkeyopt ')).toString();
  }

  /** Writes `files`, runs openssl next to them and returns its output. */
  run(command: string, files: Readonly<Record<string, string>> = {}): Buffer {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.#directory, name), text);
    return execFileSync('openssl', command.split(' '), { cwd: this.#directory, stdio: 'pipe' });
  }

  #issue(
    name: string,
    issuer: KeyedCertificate | null,
    defaults: readonly string[],
    profile: Profile,
  ): KeyedCertificate {
    const { days = 365, digest = 'sha256', extensions = [], key = this.key('EC', 'ec_paramgen_curve:P-256') } = profile;
    const request = this.run(`req -new -key key -subj /O=Example/CN=${name}`, { key }).toString();
    const signer = issuer === null ? '-key key' : '-CA issuer -CAkey issuer';
    const cert = this.run(`x509 -req -in request ${signer} -days ${days} -${digest} -extfile extensions`, {
      request,
      issuer: issuer === null ? '' : issuer.cert + issuer.key,
      extensions: [...defaults, ...extensions].join('\n'),
    });
    return { key, cert: cert.toString() };
  }
}

/** Returns the files for a certificate, with other certificates appended in the given order. */
export function chain(leaf: KeyedCertificate, ...others: readonly KeyedCertificate[]): KeyedCertificate {
  return { cert: [leaf, ...others].map(({ cert }) => cert).join(''), key: leaf.key };
}
