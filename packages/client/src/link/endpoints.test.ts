import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberAddress } from '@conclave/protocol';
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
    endpoints.learn([{ clientUrl } as MemberAddress]);
    assert.equal(endpoints.count, count, `${configured} and ${clientUrl}`);
  }
});

test('a client that keeps leaving one member tries every other, even those that failed earlier', () => {
  for (const haveWorked of [true, false]) {
    const urls = ['ws://isolated:1', 'ws://dead:1', 'ws://healthy:1'];
    // This order puts the only usable address last.
    const endpoints = new Endpoints(urls, { ...realEnvironment.random, fraction: () => 0.99 });
    for (const url of haveWorked ? urls : urls.slice(0, 1)) endpoints.worked(url);
    for (const url of urls.slice(1)) endpoints.failed(url, 0, endByClient('no response'));
    const attempts: string[] = [];
    endpoints.lost('ws://isolated:1', 0, endByClient('the member has no quorum'), 5_000);
    while (attempts.at(-1) !== 'ws://healthy:1') {
      assert.ok(attempts.length < 6, attempts.join());
      const url = endpoints.next(0, () => false)?.url ?? '';
      attempts.push(url);
      endpoints.tried(url);
      if (url === 'ws://dead:1') endpoints.failed(url, 0, endByClient('no response'));
      if (url !== 'ws://isolated:1') continue;
      endpoints.worked(url);
      endpoints.lost(url, 0, endByClient('the member has no quorum'), 5_000);
    }
  }
});
