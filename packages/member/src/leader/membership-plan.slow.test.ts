// Searches a small model of a cluster exhaustively, with the real planner, repair rules and state machine.
// testing/membership-model/properties.ts states exactly what must hold.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { MemberId } from '@conclave/core';
import type { Planner } from '../../testing/membership-model/events.ts';
import type { PropertyName } from '../../testing/membership-model/properties.ts';
import { type SearchOptions, search } from '../../testing/membership-model/search.ts';
import { describeStuck, planChange, refuseDeparture } from './membership-plan.ts';

const planner: Planner = { planChange, describeStuck, refuseDeparture };
const small: SearchOptions = { maxMembers: 3, isReduced: false };

function assertHolds(context: TestContext, options: SearchOptions): void {
  const { counterexamples, states } = search(planner, options);
  context.diagnostic(`${states} states of up to ${options.maxMembers} members`);
  const traces = Object.entries(counterexamples).map(([property, trace]) => `${property} fails:\n${trace}`);
  assert.ok(traces.length === 0, traces.join('\n\n'));
}

test('membership holds its properties with faults and commands in the middle of a joint change', (context) => {
  assertHolds(context, { maxMembers: process.env['CONCLAVE_TEST_SOAK'] ? 4 : 3, isReduced: false });
});

test('from every reachable state of up to five members, the plan completes whenever a majority runs', (context) => {
  assertHolds(context, { maxMembers: 5, isReduced: true });
});

test('the reduced search misses no state outside a joint change', () => {
  assert.equal(search(planner, { ...small, isReduced: true }).plainStates, search(planner, small).plainStates);
});

const plantedBugs: readonly (readonly [bug: string, violates: PropertyName, Partial<Planner>])[] = [
  [
    'ignores the majority',
    'safety',
    {
      planChange: (configuration, desired, { caughtUp }) =>
        planChange(configuration, desired, { caughtUp, reachable: new Set(desired.roles.keys()) }),
    },
  ],
  [
    'never promotes while a voter is leaving',
    'completion',
    {
      planChange(configuration, desired, health) {
        const isLeaving = configuration.voters.some((member) => desired.roles.get(member) !== 'voter');
        return planChange(configuration, desired, isLeaving ? { ...health, caughtUp: new Set() } : health);
      },
    },
  ],
  [
    'drops the voters that it cannot reach yet',
    'safety',
    {
      planChange(configuration, desired, health) {
        const isKept = ([member]: readonly [MemberId, string]): boolean =>
          health.reachable.has(member) || !configuration.voters.includes(member);
        return planChange(configuration, { ...desired, roles: new Map([...desired.roles].filter(isKept)) }, health);
      },
    },
  ],
  ['never reports a stuck change', 'alarm', { describeStuck: () => null }],
  ['accepts every removal', 'refusal', { refuseDeparture: () => null }],
  [
    'refuses every removal while a change is stuck',
    'wayOut',
    { refuseDeparture: (configuration, roles, running) => describeStuck(configuration, roles, running) },
  ],
];

for (const [bug, property, decisions] of plantedBugs) {
  test(`the search catches a planner that ${bug}`, () => {
    const { counterexamples } = search({ ...planner, ...decisions }, { ...small, isReduced: true });
    assert.match(counterexamples[property] ?? 'no counterexample', /^start: /);
  });
}
