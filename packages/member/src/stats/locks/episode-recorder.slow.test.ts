import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation } from '@conclave/protocol';
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { stubContext } from '../../../testing/stubs.ts';
import { EpisodeRecorder } from './episode-recorder.ts';

test('timeouts on a million unrelated names add one episode, and one log entry in five seconds', () => {
  const member = new MachineMember();
  let [nowMs, proposals] = [0, 0];
  const proposeInternal = (build: () => Operation | null): void => {
    proposals++;
    member.do(build()!);
  };
  const context = stubContext({ machine: member.machine, clock: { nowMs: () => nowMs, wallMs: () => nowMs } });
  const leaderRole = { current: { term: 1, hasStarted: true } };
  const recorder = new EpisodeRecorder(context, { leaderRole, proposer: { proposeInternal } });
  const step = { type: 'gave-up', mode: 'exclusive', session: 1, owner: null, metadata: '', fence: 0 } as const;
  for (let second = 0; second < 1_000; second++) {
    const timeouts = Array.from({ length: 1_000 }, (_, i) => {
      const request = second * 1_000 + i;
      const key = `l${String.fromCharCode(...Array.from(`${request}`, (digit) => 0x61 + Number(digit)))}`;
      return { key, request, sinceMs: nowMs, atMs: nowMs, ...step };
    });
    recorder.count(timeouts, timeouts);
    recorder.check([]);
    nowMs += 1_000;
  }
  nowMs += 60_000;
  recorder.check([]);
  const recorded = member.machine.locks.episodes('').map(({ timeouts }) => timeouts);
  assert.deepEqual([recorded, proposals], [[1_000_000], 201]);
});
