import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initialRevision, limits } from '@conclave/protocol';
import { MachineMember } from '../testing/member.ts';
import { reincarnation } from './restore.ts';

test('a flapping alarm pushes out neither an outage nor an open alarm, and takes no revision', () => {
  const member = new MachineMember();
  const set = (kind: string, sinceMs: number, untilMs: number | null): unknown =>
    member.do({
      type: 'incidentSet',
      incident: { kind, severity: 'note', member: 1, document: null, sinceMs, untilMs, detail: '' },
    });
  set('outage', 0, 1);
  set('diskSlow', 0, null);
  for (let i = 1; i < 200; i++) for (const untilMs of [null, i]) set('diskSlow', i, untilMs);
  member.checkpoint();
  member.restart();
  const { incidents, revision } = member.machine;
  assert.deepEqual([incidents.length, revision], [limits.maxIncidentsPerKind + 1, initialRevision]);
  assert.equal(incidents.filter(({ sinceMs }) => sinceMs === 0).length, 2);
});

test('the first entry of a restored cluster records the restore', () => {
  const member = new MachineMember();
  member.machine.bypassLog(reincarnation(1, 2));
  const urls = { clientUrl: 'ws://a:1', peerUrl: 'ws://a:2' };
  for (let i = 0; i < 2; i++)
    member.do({ type: 'memberSeed', members: [{ member: 1, name: 'a', ...urls, role: 'voter', key: 'k' }] });
  assert.deepEqual(
    member.machine.incidents.map(({ kind }) => kind),
    ['restore'],
  );
});
