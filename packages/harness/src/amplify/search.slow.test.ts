import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requires } from '../processes/requires.ts';
import { search } from './search.ts';

const options = { skip: requires('linux'), timeout: 240_000 };

test('the search finds a member that keeps 32 KiB of each HTTP request', options, async () => {
  const leak = `
    import { subscribe } from 'node:diagnostics_channel';
    const kept = [];
    subscribe('http.server.request.start', () => kept.push(new ArrayBuffer(32_768)));`;
  const nodeFlags = [`--import=data:text/javascript,${encodeURIComponent(leak)}`];
  const { findings } = await search({ seed: 1, only: /^HTTP GET \/v1\/locks/, nodeFlags });
  assert.deepEqual([...findings.keys()], ['memory, HTTP GET /v1/locks/{name}']);
});
