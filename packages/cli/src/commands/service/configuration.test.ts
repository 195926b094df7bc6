import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeConfiguration } from '@conclave/server';
import { configure } from './configuration.ts';

const cluster = 'production';

test('a founder with an IPv6 address listens on IPv6, and finds the files that `cert create` wrote', () => {
  const fields = configure({ host: 'fd00::2', cluster, founders: ['db1.example', 'fd00::2'] }, {});
  const { id, listen, members, tlsCert } = mergeConfiguration([fields]);
  assert.deepEqual([id, listen, tlsCert], [2, '[::]:7400', 'fd00__2.crt']);
  assert.deepEqual(members[1], { id: 2, clientUrl: 'wss://[fd00::2]:7400', peerUrl: 'wss://[fd00::2]:7500' });
});

test("a new place replaces the server's identity, and keeps the operator's settings", () => {
  const own = { etcd: true, tlsCert: '/etc/ssl/db1.pem' };
  const founder = { ...configure({ host: 'db1', cluster, founders: ['db1'] }, {}), ...own };
  const joiner = configure({ host: 'db1', token: 'token' }, founder);
  const { etcd, foundingSecret, id, join, members } = mergeConfiguration([joiner]);
  assert.deepEqual([join, id, foundingSecret, members, etcd], ['token', undefined, undefined, [], true]);
  assert.deepEqual(configure({ host: 'db1', cluster, founders: ['db1'] }, joiner), founder);
});
