import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { leadership } from '../../testing/stubs.ts';
import { Election } from './election.ts';

function start(): { election: Election; events: string[]; world: AdmissionWorld } {
  const [world, events] = [new AdmissionWorld(), [] as string[]];
  const election = new Election(world.context, { giveWay: (isOn) => events.push(isOn ? 'give way' : 'go on') });
  return { election, events, world };
}

test('clients wait from the loss of the leader until there is a new one', () => {
  const { election, events } = start();
  for (const leader of [1, null, null]) election.leadershipChanged(leadership(leader));
  election.afterward(() => events.push('renew'));
  assert.deepEqual(events, ['give way']);
  election.leadershipChanged(leadership(2));
  assert.deepEqual(events, ['give way', 'go on', 'renew']);
});

test('clients wait only once if no leader comes, and not at all for the first one', () => {
  const { election, events, world } = start();
  election.leadershipChanged(leadership(null));
  assert.equal(election.isUnderWay, false);
  for (const leader of [1, null]) election.leadershipChanged(leadership(leader));
  world.advance(world.context.tuning.renewalTimeoutMs);
  election.leadershipChanged(leadership(null));
  assert.deepEqual(events, ['give way', 'go on']);
});
