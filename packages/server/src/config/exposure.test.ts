import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkScheme, requiredAccess } from './exposure.ts';

const tls = { tlsCert: 'tls.crt', tlsKey: 'tls.key' };
const proxied = { listen: '127.0.0.1:7400' };

test('access rules are enforced wherever another machine can reach the port', () => {
  for (const [options, url, access] of [
    [{}, 'ws://127.0.0.1:7400', 'open'],
    [tls, 'wss://[::1]:7400', 'open'],
    [{ enforceAccess: true }, 'ws://localhost:7400', 'enforced'],
    [tls, 'wss://10.0.0.1:7400', 'enforced'],
    [{ ...tls, listen: '0.0.0.0:7400' }, 'wss://localhost:7400', 'enforced'],
    [proxied, 'wss://db.example:443', 'enforced'],
    [{ insecure: true }, 'ws://10.0.0.1:7400', 'insecure'],
    [{ ...tls, insecure: true, plaintext: true }, 'ws://10.0.0.1:7400', 'insecure'],
    [{ insecure: true, enforceAccess: true }, 'ws://10.0.0.1:7400', 'enforced'],
  ] as const) {
    checkScheme(options, url);
    assert.equal(requiredAccess(options, url), access, url);
  }
});

test('plain text beyond loopback and incomplete TLS options are refused', () => {
  for (const [options, url, message] of [
    [{}, 'ws://10.0.0.1:7400', /set --tls-cert/],
    [{}, 'ws://127.0.0.1.example:7400', /set --tls-cert/],
    [{ listen: '[::]:7400', enforceAccess: true }, 'wss://db.example:443', /set --tls-cert/],
    [{ ...tls, plaintext: true }, 'wss://10.0.0.1:7400', /remove --plaintext/],
    [proxied, 'ws://db.example:80', /is not encrypted/],
    [tls, 'ws://127.0.0.1:7400', /must start with wss:/],
    [{}, 'wss://127.0.0.1:7400', /requires --tls-cert/],
    [{ tlsCert: 'tls.crt' }, 'wss://127.0.0.1:7400', /requires --tls-key/],
    [{ plaintext: true }, 'ws://127.0.0.1:7400', /--plaintext requires/],
  ] as const) {
    assert.throws(() => {
      requiredAccess(options, url);
      checkScheme(options, url);
    }, message);
  }
});
