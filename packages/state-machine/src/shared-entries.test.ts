// Log entries with several commands.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Command, encodeEvents, maxEntryCommands, type Operation, type RuleChange } from '@conclave/protocol';
import * as fc from 'fast-check';
import { commandOf, encodeEntry, MachineMember } from '../testing/member.ts';
import { put, session, sessionOpen } from '../testing/operations.ts';
import { plain } from '../testing/plain.ts';
import type { Applied } from './apply.ts';

/** The log index of the revocation in `start`. */
const revokedAt = 2;
const sessions = { ana: 1, bob: 2 };

function start(): MachineMember {
  const member = new MachineMember();
  const change = (...changes: RuleChange[]): Applied => member.do({ type: 'rulesSet', changes, ifIndex: null });
  change(
    { type: 'roleSet', role: { name: 'app', grants: [{ permission: 'keys write', range: null }] } },
    { type: 'principalSet', principal: { name: 'ana', roles: ['app'] } },
  );
  change({ type: 'roleSet', role: { name: 'app', grants: [] } });
  assert.equal(member.machine.rules.revokedAt, revokedAt);
  for (const [author, id] of Object.entries(sessions)) member.do(sessionOpen(id), { author, rulesIndex: revokedAt });
  return member;
}

function by(author: keyof typeof sessions, sequence: number, operation: Operation = put('k', 'v')): Command {
  return commandOf(operation, { author, rulesIndex: revokedAt, ...session(sessions[author], sequence) });
}

/** Applies the commands as one entry, and calls `read` after each. */
function apply<T>({ machine }: MachineMember, commands: readonly Command[], read: (result: Applied) => T): T[] {
  const results: T[] = [];
  machine.apply(machine.applied.index + 1, 1, encodeEntry(commands), (result, position) => {
    results[position] = read(result);
  });
  return results;
}

function outcome({ repeated, response }: Applied): string {
  if (response?.type === 'error') return response.code;
  return repeated ? 'repeated' : 'ok';
}

test('each command has its own revision, author and reason', () => {
  const member = start();
  const { revision } = member.machine;
  const commands = [by('ana', 1), { ...by('bob', 1), reason: 'why' }];
  assert.deepEqual(
    apply(member, commands, ({ events }) => [events?.revision, events?.author, events?.reason]),
    [
      [revision + 1, 'ana', null],
      [revision + 2, 'bob', 'why'],
    ],
  );
});

test('each command is checked against the revocation, and can be retried within the same entry', () => {
  const outdated = { ...by('ana', 1), rulesIndex: revokedAt - 1 };
  assert.deepEqual(apply(start(), [outdated, by('bob', 1), outdated, by('ana', 1)], outcome), [
    'UNAUTHENTICATED',
    'ok',
    'UNAUTHENTICATED',
    'ok',
  ]);
});

test('a duplicate within one entry gets the first response and has no effect', () => {
  const member = start();
  const { revision } = member.machine;
  const results = apply(member, [by('ana', 1), by('bob', 1), by('ana', 1)], (result) => result);
  assert.deepEqual(results.map(outcome), ['ok', 'ok', 'repeated']);
  assert.deepEqual(results[2]?.response, results[0]?.response);
  assert.equal(member.machine.revision, revision + 2);
});

test('a refused command does not affect its neighbors', () => {
  const refused: Record<string, Command> = {
    NOT_FOUND: by('ana', 2, put('k', 'v', { lease: 99 })),
    SESSION_EXPIRED: { ...by('ana', 2), ...session(99, 1) },
    PERMISSION_DENIED: { ...by('ana', 2), author: 'bob' },
    INVALID_ARGUMENT: { ...by('ana', 2), operation: by('ana', 2).operation.subarray(0, 4) },
  };
  for (const [code, command] of Object.entries(refused))
    assert.deepEqual(apply(start(), [by('ana', 1), command, by('ana', 3)], outcome), ['ok', code, 'ok']);
});

test('a partly applied entry does not count as applied, and cannot be checkpointed', () => {
  const member = start();
  const { machine } = member;
  const { index } = machine.applied;
  assert.deepEqual(
    apply(member, [by('ana', 1), by('ana', 2)], () => machine.applied.index),
    [index, index + 1],
  );
  assert.throws(() => apply(member, [by('ana', 3), by('ana', 4)], () => machine.takeCheckpoint()), /partly applied/);
});

const randomCommand = fc
  .record({
    author: fc.constantFrom('ana', 'bob'),
    sequence: fc.integer({ min: 1, max: 100 }),
    key: fc.constantFrom('a', 'b', 'c'),
    value: fc.string(),
    lease: fc.constantFrom(null, null, sessions.ana, 99),
    returnPrevious: fc.boolean(),
    rulesIndex: fc.constantFrom(revokedAt, revokedAt, revokedAt, revokedAt - 1, null),
  })
  .map(({ author, key, rulesIndex, sequence, value, ...options }) => ({
    ...by(author, sequence, put(key, value, options)),
    rulesIndex,
  }));

function effects({ deadlines, events, repeated, response, revision }: Applied): unknown {
  return plain({ deadlines, repeated, response, revision, events: events && encodeEvents(events) });
}

test('shared entries produce the same responses, events and stored state as one entry per command', async () => {
  const entry = fc.array(randomCommand, { minLength: 1, maxLength: maxEntryCommands, size: 'max' });
  await fc.assert(
    fc.property(fc.array(entry, { minLength: 1, maxLength: 3 }), (entries) => {
      const [shared, single] = [start(), start()];
      for (const commands of entries) {
        assert.deepEqual(
          apply(shared, commands, effects),
          commands.flatMap((command) => apply(single, [command], effects)),
        );
        assert.deepEqual(shared.checkpoint().digest, single.checkpoint().digest);
        shared.restart();
      }
      assert.deepEqual(shared.store.comparable(), single.store.comparable());
    }),
    { numRuns: 30 },
  );
});
