import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberAddress } from '@conclave/protocol';
import { realEnvironment } from '../environment.ts';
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
