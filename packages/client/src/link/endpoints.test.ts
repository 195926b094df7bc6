import assert from 'node:assert/strict';
import { test } from 'node:test';
import { realEnvironment } from '../platform/real-environment.ts';
import { endByClient } from './connection.ts';
import { Endpoints } from './endpoints.ts';

test('a client never learns a plain text address from TLS, or any address from an admin socket', () => {
  for (const [configured, clientUrl, count] of [
    ['ws://a:1', 'wss://b:1', 2],
    ['wss://a:1', 'wss://b:1', 2],
    ['wss://a:1', 'ws://b:1', 1],
    ['ws://a:1', 'unix:/data/admin.sock', 1],
    ['unix:/data/admin.sock', 'wss://b:1', 1],
  ] as const) {
    const endpoints = new Endpoints([configured], realEnvironment.random);
    endpoints.learn([clientUrl]);
    assert.equal(endpoints.count, count, `${configured} and ${clientUrl}`);
  }
});

test('a member that the client has left is tried after all others, even those that failed earlier', () => {
  const urls = ['ws://silent:1', 'ws://dead:1', 'ws://healthy:1'];
  const endpoints = new Endpoints(urls, { ...realEnvironment.random, fraction: () => 0.99 });
  for (const url of urls) endpoints.worked(url);
  for (const url of urls.slice(1)) endpoints.failed(url, 0, endByClient('no response'));
  endpoints.lost('ws://silent:1', 0, endByClient('the member was silent'), 5_000);
  assert.deepEqual(
    urls.map(() => endpoints.takeNext(0, false, () => false)),
    ['ws://dead:1', 'ws://healthy:1', 'ws://silent:1'],
  );
});
