// Sign-in with a second provider and a second browser, set up as docs/operations/sign-in.md says.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { setIssuer, setRole } from '@conclave/client/admin';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { Firefox } from '@conclave/harness/processes/firefox';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { buildDashboard } from '../dashboard/harness.ts';
import { startLemonLdap } from './lemonldap.ts';

const options = { skip: requires('firefox', 'lemonldap'), timeout: 300_000 };
const timeoutMs = 120_000;

test('tabs of Firefox and the command line sign in with LemonLDAP::NG, and renew their tokens', options, async () => {
  await using cluster = await SecureCluster.start({ member: { dashboard: await buildDashboard() } });
  await cluster.admin.put('config/limits', '1');
  const dashboard = `https://127.0.0.1:${cluster.member(1).clientPort}/`;
  const link = `${dashboard}#/keys?key=config%2Flimits`;
  const [port] = await stablePorts(1);
  await using provider = await startLemonLdap(cluster, {
    RedirectUris: `${dashboard} http://127.0.0.1:${port}/callback/localhost`,
    Public: 1,
    RequirePKCE: 1,
    IDTokenSignAlg: 'RS256',
    IDTokenForceClaims: 1,
    IDTokenExpiration: 40,
    AllowOffline: 1,
    BypassConsent: 1,
  });
  await setRole(cluster.admin, 'editor', ['keys read,write config/']);
  await setIssuer(cluster.admin, {
    name: 'lemon',
    issuer: provider.issuer,
    ca: cluster.ca,
    audience: 'conclave',
    signInScope: 'openid email groups offline_access',
    subjectClaim: 'email',
    rules: [{ claims: { groups: 'timelords' }, roles: ['editor'] }],
  });

  await using firefox = await Firefox.start(join(cluster.directory.path, 'firefox'));
  const first = await firefox.open(link);
  await first.click('Sign in with lemon');
  await first.until(`userfield.value = passwordfield.value = 'dwho', userfield.form.submit(), true`);
  await first.expectText('by root');
  assert.equal(await first.until('location.href'), link);

  // The session at the provider signs in the command line and a second tab without a prompt.
  const { CONCLAVE_CA, CONCLAVE_ENDPOINTS } = cluster.environment;
  const env = {
    CONCLAVE_CA,
    CONCLAVE_ENDPOINTS,
    NODE_EXTRA_CA_CERTS: CONCLAVE_CA,
    XDG_STATE_HOME: cluster.directory.path,
  };
  await using login = conclave(['login', '--yes', '--no-browser', '--callback-port', `${port}`], { env });
  await firefox.open((await login.line(/^To sign in, open /, timeoutMs)).replace(/.* /, ''));
  assert.equal((await login.waitForExit(timeoutMs)).code, 0, login.output());
  const second = await firefox.open(link);
  await second.expectText('by root');
  await waitFor(
    () => provider.counts.tokens > 4,
    timeoutMs,
    () => 'no tab has renewed its token',
  );

  await second.click('lemon/dwho@badwolf.org');
  await second.expectText('This tab renews it automatically');
  await second.click('Sign out');
  for (const tab of [second, first]) await tab.expectText('Sign in with lemon');
  const { stderr, stdout } = await runConclave(['auth', 'whoami'], { env });
  assert.match(stdout, /^principal +lemon\/dwho@badwolf.org/, stderr);
  assert.equal(stderr, '');
});
