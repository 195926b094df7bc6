// Debian's LemonLDAP::NG with its demonstration accounts, whose passwords are their names, behind a TLS proxy.
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { request as forward } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { issueCertificate } from '@conclave/server';

const portal = '/usr/share/lemonldap-ng/portal';
/** `plackup` would overwrite the environment by which the harness finds its processes. */
const application = `use HTTP::Server::PSGI; use Lemonldap::NG::Portal::Main; use Plack::Middleware::Static;
  $INC{'GD/SecurityImage.pm'} = 1; # The portal loads this library for captchas, even if it shows none.
  my $app = Lemonldap::NG::Portal::Main->run({});
  HTTP::Server::PSGI->new(host => '127.0.0.1', port => $ARGV[0], server_ready => sub { warn "listening\\n" })
    ->run(Plack::Middleware::Static->wrap($app, path => qr{^/static/}, root => '${portal}/htdocs'));`;

export interface LemonLdap extends AsyncDisposable {
  readonly issuer: string;
  /** Counts the requests that the token endpoint has granted. */
  readonly counts: { tokens: number };
}

/** Starts a provider with the client `conclave`. `options` are the client's, without `oidcRPMetaDataOptions`. */
export async function startLemonLdap(cluster: SecureCluster, options: object): Promise<LemonLdap> {
  const [port] = await stablePorts(1);
  const counts = { tokens: 0 };
  const proxy = createServer(await issueCertificate(cluster.authority, ['localhost'], 1), (request, response) => {
    const { headers, method, url: path } = request;
    const forwarded = forward({ host: '127.0.0.1', port, method, path, headers, agent: false }, (reply) => {
      if (path === '/oauth2/token' && method === 'POST' && reply.statusCode === 200) counts.tokens++;
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
    });
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  // The dashboard is at 127.0.0.1, so browsers treat the provider as another site.
  const issuer = `https://localhost:${(proxy.address() as AddressInfo).port}/`;
  const env = { LLNG_DEFAULTCONFFILE: configure(join(cluster.directory.path, `lemonldap-${port}`), issuer, options) };
  const child = new Child(['-e', application, `${port}`], { program: '/usr/bin/perl', env });
  const stop = async (): Promise<void> => {
    proxy.close().closeAllConnections();
    await child[Symbol.asyncDispose]();
  };
  await child.line(/^listening$/, 120_000).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { issuer, counts, [Symbol.asyncDispose]: stop };
}

/** Returns the path of the file that points to the configuration. */
function configure(directory: string, issuer: string, options: object): string {
  mkdirSync(directory);
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  const client = Object.entries({ ClientID: 'conclave', ...options });
  const configuration = {
    cfgNum: 1,
    cfgDate: 1,
    portal: issuer,
    domain: 'localhost',
    key: 'secret',
    locationRules: { localhost: { default: 'accept' } },
    authentication: 'Demo',
    userDB: 'Same',
    globalStorage: 'Apache::Session::File',
    globalStorageOptions: { Directory: directory, LockDirectory: directory },
    persistentStorage: 'Apache::Session::File',
    persistentStorageOptions: { Directory: directory, LockDirectory: directory },
    localSessionStorageOptions: { cache_root: directory },
    issuerDBOpenIDConnectActivation: 1,
    oidcServicePrivateKeySig: privateKey.export({ type: 'pkcs1', format: 'pem' }),
    oidcServicePublicKeySig: publicKey.export({ type: 'spki', format: 'pem' }),
    oidcRPMetaDataExportedVars: { conclave: { email: 'mail', groups: 'groups' } },
    oidcRPMetaDataOptionsExtraClaims: { conclave: { groups: 'groups' } },
    oidcRPMetaDataOptions: {
      conclave: Object.fromEntries(client.map(([name, value]) => [`oidcRPMetaDataOptions${name}`, value])),
    },
  };
  writeFileSync(join(directory, 'lmConf-1.json'), JSON.stringify(configuration));
  const path = join(directory, 'lemonldap-ng.ini');
  const lines = [
    '[all]',
    'logLevel = warn',
    'logger = Lemonldap::NG::Common::Logger::Std',
    '[configuration]',
    'type = File',
  ];
  lines.push(`dirName = ${directory}`, '[portal]', 'staticPrefix = /static', `templateDir = ${portal}/templates`);
  writeFileSync(path, [...lines, 'languages = en', ''].join('\n'));
  return path;
}
