import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyFor } from './proxy.ts';

const idp = new URL('https://login.corp.example/keys');

test('the proxy comes from either spelling of HTTPS_PROXY, and needs no scheme', () => {
  const find = (environment: NodeJS.ProcessEnv): string | undefined => proxyFor(idp, environment)?.origin;
  assert.equal(find({ HTTPS_PROXY: 'proxy:3128', https_proxy: '' }), 'http://proxy:3128');
  assert.equal(find({ HTTPS_PROXY: 'http://upper', https_proxy: 'https://lower' }), 'https://lower');
  assert.equal(find({ HTTP_PROXY: 'http://proxy' }), undefined);
  for (const setting of ['socks5://ana:secret@proxy', 'http://ana:secret#@proxy', 'http://secret:123/4@proxy']) {
    assert.throws(() => find({ HTTPS_PROXY: setting }), { message: /^HTTPS_PROXY must (?!.*secret)/ });
  }
});

test('NO_PROXY exempts domains with their subdomains, ports, addresses and networks', () => {
  for (const [url, exempting, other] of [
    [idp, ['*', 'corp.example', '.corp.example', '*.corp.example', 'a, LOGIN.corp.example:443'], ['', 'orp.example']],
    ['https://idp.svc.', ['svc', '.svc.'], ['', 'a,']],
    ['https://idp:8443', ['idp', 'idp:8443'], ['idp:443', '10.0.0.0/8']],
    ['https://10.96.0.1', ['10.96.0.1', '10.96.0.0/12'], ['10.0.0.0/12', '10.96.0.0/99', '::/0', '/']],
    ['https://[fd00::1]', ['fd00::1', '[fd00::1]:443', 'fd00::/8'], ['fd00::2', '0.0.0.0/0']],
  ] as const) {
    const isDirect = (list: string): boolean => proxyFor(new URL(url), { HTTPS_PROXY: 'p', no_proxy: list }) === null;
    assert.deepEqual([...exempting, ...other].filter(isDirect), exempting);
  }
});
