import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requires } from '../processes/requires.ts';
import { search } from './search.ts';

const options = { skip: requires('linux'), timeout: 240_000 };

test('the search names the sequence that has crashed a member', options, async () => {
  const bug = `
    import { subscribe } from 'node:diagnostics_channel';
    subscribe('http.server.request.start', ({ request }) => request.method === 'HEAD' && process.exit(7));`;
  const nodeFlags = [`--import=data:text/javascript,${encodeURIComponent(bug)}`];
  const { findings } = await search({ seed: 1, numbers: Array(1_000).keys(), nodeFlags });
  assert.match(findings.join(), /^the member exited with 7\nA new member fails from --seed 1 --sequence \d+/);
});
