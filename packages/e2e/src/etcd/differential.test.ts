// Sends the same requests to etcd and to Conclave, and allows only the differences that docs/etcd.md lists.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import { root } from '@conclave/tooling/workspace';
import * as fc from 'fast-check';
import { differences } from './differential/differences.ts';
import { kvStep, scenarioOf } from './differential/kv-arbitraries.ts';
import { kvScenarios } from './differential/kv-scenarios.ts';
import { Pair } from './differential/pair.ts';
import { streamScenario, streamScenarios } from './differential/stream-scenarios.ts';
import { gateway, locksOverGrpc, locksOverJson } from './differential/transcripts.ts';

const numRuns = process.env['CONCLAVE_TEST_SOAK'] ? 1_000 : 30;

describe('etcd and Conclave', { skip: requires('etcd'), timeout: 1_200_000 }, () => {
  let pair: Pair;
  before(async () => {
    pair = await Pair.start();
  });
  after(async () => pair[Symbol.asyncDispose]());

  // These come first, while both servers have the same revisions.
  test('agree on the JSON gateway', async () => pair.compareTranscripts(gateway));
  test('agree on locks and elections over gRPC', async () => pair.compareTranscripts(locksOverGrpc));
  test('agree on locks and elections over JSON', async () => pair.compareTranscripts(locksOverJson));

  for (const [name, scenario] of Object.entries({ ...kvScenarios, ...streamScenarios })) {
    test(`agree: ${name}`, async () => assert.equal((await pair.compare(scenario))?.entry, undefined));
  }

  for (const { entry, example } of differences) {
    test(`differ as documented: ${entry}`, async () => {
      const page = readFileSync(join(root, 'docs/etcd.md'), 'utf8').replaceAll(/\s+/g, ' ');
      assert.ok(page.includes(entry), 'docs/etcd.md no longer lists this difference');
      assert.equal((await pair.compare(example))?.entry, entry);
    });
  }

  test('agree on random KV requests', async (context) => {
    const agree = fc.property(scenarioOf(kvStep), async (scenario) => void (await pair.compare(scenario)));
    await fc.assert(agree, { numRuns });
    context.diagnostic(JSON.stringify(pair.counts));
  });

  test('agree on random watches and leases', async () => {
    const agree = fc.property(streamScenario, async (scenario) => void (await pair.compare(scenario)));
    await fc.assert(agree, { numRuns: numRuns / 2 });
  });
});
