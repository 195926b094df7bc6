import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lockStatsLimits } from '@conclave/protocol';
import { MachineMember } from '../../testing/member.ts';
import { episode, namespace } from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';

function record(member: MachineMember, prefix: string, id: number, name: string, isOngoing = false): void {
  member.do({ type: 'episodeSet', namespace: bytes(prefix), episode: episode(id, prefix + name, isOngoing) });
}

test('a chronic problem evicts only its own episodes, and no namespace evicts those of another', () => {
  const member = new MachineMember();
  const ids = (prefix: string): number[] => member.machine.locks.episodes(prefix).map(({ id }) => id);
  for (const prefix of ['bank/', 'shop/']) member.do(namespace(prefix));
  record(member, 'bank/', 1, 'rare');
  record(member, 'shop/', 2, 'rare');
  record(member, 'shop/', 3, 'chronic', true);
  for (let id = 4; id <= 300; id++) record(member, 'shop/', id, 'chronic');
  member.checkpoint();
  member.restart();
  assert.deepEqual([ids('bank/'), ids('shop/').slice(0, 2), ids('shop/').at(-1)], [[1], [2, 3], 300]);
  assert.ok(ids('shop/').length <= lockStatsLimits.maxEpisodes, `${ids('shop/').length} episodes`);
});

test('a deleted namespace loses its episodes, and gets no late one', () => {
  const member = new MachineMember();
  member.do(namespace('shop/'));
  record(member, 'shop/', 1, 'a', true);
  member.checkpoint();
  member.do(namespace('shop/', null));
  record(member, 'shop/', 1, 'a');
  member.checkpoint();
  member.restart();
  assert.deepEqual(member.machine.locks.episodes('shop/'), []);
});
