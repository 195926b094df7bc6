// Property tests over random logs. They compare the state machine with a naive model, and with a second instance that
// checkpoints, sweeps and restarts at random times.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { queryObjects } from 'node:v8';
import {
  decodeEntryPayload,
  decodeOperation,
  encodeMetadata,
  type Identity,
  type LockDescription,
  type LockName,
  type Result,
  type RevisionEvents,
} from '@conclave/protocol';
import * as fc from 'fast-check';
import { type LogEntry, MachineMember } from '../testing/member.ts';
import { Model, type ModelOutcome } from '../testing/model.ts';
import { claimOf, type ModelRequest, type ModelRevision, nameText } from '../testing/model-state.ts';
import { readModel } from '../testing/model-store.ts';
import { everything, range } from '../testing/operations.ts';
import { plain, plainEvents } from '../testing/plain.ts';
import { type Intent, IntentWriter, names } from '../testing/random-intent.ts';
import { contention, nestedLocking } from '../testing/random-locks.ts';
import { intents, rangeQuery } from '../testing/random-log.ts';
import type { Applied } from './apply.ts';
import { maxExplainedHolders } from './bounds.ts';
import type { ErrorResponse } from './errors.ts';

const runs = process.env['CONCLAVE_TEST_SOAK'] ? 300 : 60;

const uncachedErrors: ReadonlySet<string> = new Set(['SESSION_EXPIRED', 'STALE_SEQUENCE', 'FENCED']);

/** Background work that a member does between two entries. */
const maintenance = fc.record({
  checkpoint: fc.constantFrom('none', 'begin', 'finish', 'both'),
  sweep: fc.nat({ max: 4 }),
  restart: fc.constantFrom(false, false, true),
  digest: fc.boolean(),
});
const maintenancePlan = fc.array(maintenance, { minLength: 1, maxLength: 10 });

test('responses, events and notifications match the model', async () => {
  await fc.assert(
    fc.property(fc.oneof(intents, contention), (log) => {
      const model = new Model();
      const member = new MachineMember();
      for (const { entry, outcome } of generateEntries(log, model)) {
        const applied = member.apply(entry);
        compareOutcome(applied, outcome, model);
      }
    }),
    { numRuns: runs },
  );
});

test('a request gets DEADLOCK exactly when the model finds a deadlock among locks', async () => {
  // Fewer runs would not reliably reach the counts below.
  const numRuns = 300;
  const seen = { deadlocks: 0, upgradeDeadlocks: 0, waits: 0 };
  await fc.assert(
    fc.property(nestedLocking, (log) => {
      const model = new Model();
      const member = new MachineMember();
      for (const { entry, outcome } of generateEntries(log, model)) {
        const { response } = compareOutcome(member.apply(entry), outcome, model);
        if (response?.type === 'lockAcquire' && response.state === 'queued') seen.waits += 1;
        if (response?.type !== 'error' || response.code !== 'DEADLOCK') continue;
        seen.deadlocks += 1;
        if (decodeOperation(decodeEntryPayload(entry.command!).commands[0]!.operation).type === 'lockConvert')
          seen.upgradeDeadlocks += 1;
      }
    }),
    { numRuns },
  );
  assert.ok(seen.upgradeDeadlocks > numRuns / 10 && seen.deadlocks > seen.upgradeDeadlocks, JSON.stringify(seen));
  assert.ok(seen.waits > numRuns, JSON.stringify(seen));
});

test('a running member keeps no more objects of any class than one that has loaded the same state', async () => {
  const classes = await findClasses();
  const logs = await fc.sample(fc.oneof(intents, contention, nestedLocking), { numRuns: 5 * runs });
  const members = logs.map((log) => {
    const member = new MachineMember();
    for (const { entry } of generateEntries(log, new Model())) member.apply(entry);
    member.checkpoint();
    return member;
  });
  const running = classes.map((each) => queryObjects(each, { format: 'count' }));
  for (const member of members) member.restart();
  // V8's stack can still refer to an object of the last command.
  const leaking = classes.filter((each, i) => running[i]! > queryObjects(each, { format: 'count' }) + 2);
  assert.deepEqual(
    leaking.map(({ name }) => name),
    [],
  );
});

test('reads match the model at every readable revision', async () => {
  await fc.assert(
    fc.property(
      intents,
      fc.array(rangeQuery, { minLength: 1, maxLength: 4 }),
      maintenancePlan,
      (log, queries, between) => {
        const model = new Model();
        const member = new MachineMember();
        for (const { entry } of generateEntries(log, model)) {
          member.apply(entry);
          runMaintenance(member, between[member.machine.applied.index % between.length]!, []);
        }
        for (let revision = 0; revision <= model.revision + 1; revision++) {
          for (const query of queries) {
            const found = member.machine.query({ ...query, revision });
            if (revision < model.compacted) assert.equal(codeOf(found), 'COMPACTED');
            else if (revision > model.revision) assert.equal(codeOf(found), 'FUTURE_REVISION');
            else assert.deepEqual(plain(found), plain(readModel(model.entriesAt(revision), query, revision)));
          }
        }
        compareLists(member, model);
      },
    ),
    { numRuns: runs },
  );
});

test('history matches the emitted events across checkpoints, sweeps and restarts', async () => {
  await fc.assert(
    fc.property(intents, maintenancePlan, fc.nat({ max: 400 }), (log, between, maxBytes) => {
      const model = new Model();
      const member = new MachineMember();
      const entries: LogEntry[] = [];
      for (const { entry } of generateEntries(log, model)) {
        entries.push(entry);
        member.apply(entry);
        runMaintenance(member, between[entries.length % between.length]!, entries);
      }
      for (let from = model.compacted; from <= model.revision + 1; from++) {
        assert.deepEqual(plainEvents(readHistory(member, from, maxBytes)), expectedHistory(model, from));
      }
      if (model.compacted > 1)
        assert.throws(() => member.machine.history(model.compacted - 1, maxBytes), { code: 'COMPACTED' });
    }),
    { numRuns: runs },
  );
});

test('replaying the log and loading a checkpoint give the same state, digest and records', async () => {
  await fc.assert(
    fc.property(fc.oneof(intents, contention, nestedLocking), maintenancePlan, (log, between) => {
      const model = new Model();
      const steady = new MachineMember();
      const restarting = new MachineMember();
      const entries: LogEntry[] = [];
      for (const { entry } of generateEntries(log, model)) {
        entries.push(entry);
        const one = steady.apply(entry);
        const other = restarting.apply(entry);
        assert.deepEqual(plainApplied(other), plainApplied(one));
        runMaintenance(restarting, between[entries.length % between.length]!, entries);
      }
      assert.deepEqual(restarting.machine.digest(), steady.machine.digest());
      assert.deepEqual(finalRecords(restarting), finalRecords(steady));
      assert.deepEqual(restarting.machine.digest(), steady.machine.digest());
      const [loaded, replayed] = [restarting.machine.memoryCounts.keys, steady.machine.memoryCounts.keys];
      assert.deepEqual([loaded.liveBytes, loaded.totalBytes], [replayed.liveBytes, replayed.totalBytes]);
      assert.deepEqual(sortedDeadlines(restarting), sortedDeadlines(steady));
      assert.deepEqual(
        restarting.machine.deadlines().leases.map(({ lease, remainingMs }) => [lease, remainingMs]),
        model.leases.map(({ id, remainingMs }) => [id, remainingMs]),
      );
    }),
    { numRuns: runs },
  );
});

test('a command takes effect at most once, however it is retried', async () => {
  await fc.assert(
    fc.property(intents, fc.array(fc.nat({ max: 59 }), { minLength: 1, maxLength: 40 }), (log, again) => {
      const model = new Model();
      const member = new MachineMember();
      const entries: LogEntry[] = [];
      const effects = new Map<string, number>();
      const apply = (entry: LogEntry): void => {
        const { term } = member.machine.applied;
        const applied = member.apply({ ...entry, term: Math.max(term, entry.term) });
        const identity = identityOf(entry);
        if (identity?.by !== 'session' || applied.repeated || applied.response === null) return;
        // These errors are not cached, so a retry may still execute.
        if (uncachedErrors.has(codeOf(applied.response) ?? '')) return;
        const name = `${identity.session}/${identity.sequence}`;
        effects.set(name, (effects.get(name) ?? 0) + 1);
      };
      for (const { entry } of generateEntries(log, model)) {
        entries.push(entry);
        apply(entry);
      }
      for (const at of again) apply(entries[at % entries.length]!);
      assert.deepEqual(
        [...effects].filter(([, times]) => times > 1),
        [],
      );
    }),
    { numRuns: runs },
  );
});

test('revisions and fences only grow, and a lock never has conflicting holders', async () => {
  await fc.assert(
    fc.property(fc.oneof(intents, contention), (log) => {
      const model = new Model();
      const member = new MachineMember();
      let fence = 0;
      for (const { entry } of generateEntries(log, model)) {
        const before = member.machine.revision;
        const applied = member.apply(entry);
        assert.ok(applied.revision === before || applied.revision === before + 1);
        for (const name of names) {
          const found = member.machine.query({ type: 'lock', name });
          assert.ok(found.type === 'lock');
          const { holders, limit } = found.lock;
          assertCompatible(holders, limit);
          const newest = Math.max(0, ...holders.map((holder) => holder.fence));
          if (newest > fence) assert.equal(newest, applied.revision, 'a fence is the revision of its grant');
          fence = Math.max(fence, newest);
        }
      }
    }),
    { numRuns: runs },
  );
});

function assertCompatible(holders: LockDescription['holders'], limit: number | null): void {
  const exclusive = holders.filter(({ mode }) => mode === 'exclusive').length;
  assert.ok(exclusive === 0 || holders.length === 1);
  assert.ok(limit === null || holders.reduce((sum, { count }) => sum + count, 0) <= limit);
}

function* generateEntries(log: readonly Intent[], model: Model): Iterable<{ entry: LogEntry; outcome: ModelOutcome }> {
  const writer = new IntentWriter(model);
  let index = 0;
  for (const item of log) {
    const entry = writer.entry(item);
    index += 1;
    yield { entry, outcome: model.apply(index, entry.term, entry.command) };
  }
}

function runMaintenance(
  member: MachineMember,
  what: typeof maintenance extends fc.Arbitrary<infer C> ? C : never,
  entries: LogEntry[],
): void {
  if (what.sweep > 0) member.machine.sweep(what.sweep);
  if (what.digest) member.machine.digest();
  if (what.checkpoint === 'finish' || what.checkpoint === 'both') member.finishCheckpoint();
  if (what.checkpoint === 'begin' || what.checkpoint === 'both') member.beginCheckpoint();
  if (!what.restart || entries.length === 0) return;
  const from = member.restart();
  for (const entry of entries.slice(from)) member.apply(entry);
}

function compareOutcome(applied: Applied, outcome: ModelOutcome, model: Model): Applied {
  assert.deepEqual(plain(comparable(applied.response)), plain(outcome.response));
  assert.equal(applied.repeated, outcome.repeated);
  assert.equal(applied.revision, model.revision);
  assert.deepEqual(plain(applied.notifications), plain(outcome.notifications));
  const found = applied.events === null ? [] : (plainEvents([applied.events]) as [{ events: unknown[] }])[0].events;
  assert.deepEqual(found, plain(outcome.events.map(eventOfModel)));
  return applied;
}

/** Drops error messages and details, which the model does not produce. */
function comparable(response: Applied['response']): unknown {
  if (response === null || response.type !== 'error') return response;
  const { type, code, outcome } = response;
  return { type, code, outcome };
}

function eventOfModel({ type, key, entry, previous, cause, leaseEnd }: ModelRevision['events'][number]): object {
  return type === 'put' ? { type, entry, previous } : { type, key, cause, leaseEnd, previous };
}

function expectedHistory(model: Model, from: number): unknown {
  return model.revisions
    .filter(({ revision, events }) => revision >= from && events.length > 0)
    .map(({ revision, events, author, reason, wallTimeMs }) => {
      const shown = events.map((event) =>
        eventOfModel(revision <= model.compacted ? { ...event, previous: null } : event),
      );
      return plain({ revision, events: shown, author, reason, wallTimeMs });
    });
}

function readHistory(member: MachineMember, from: number, maxBytes: number): RevisionEvents[] {
  const revisions: RevisionEvents[] = [];
  for (let next = from; ;) {
    const page = member.machine.history(next, maxBytes);
    revisions.push(...page.revisions);
    if (page.done) return revisions;
    assert.ok(page.revisions.length > 0 && page.next > next, 'each page makes progress');
    next = page.next;
  }
}

function compareLists(member: MachineMember, model: Model): void {
  const { machine } = member;
  const leases = machine.query({ type: 'leases', after: 0, limit: 0 });
  const expected = model.leases.map(({ id, ttlMs, session }) => ({
    lease: id,
    ttlMs,
    isSession: session !== null,
    owner: null,
    metadata: session?.metadata ?? encodeMetadata({}),
    keys: model.entries.filter(({ lease }) => lease === id).length,
    holds: model.requests.filter((request) => request.session === id && request.fence > 0 && request.delayMs === 0)
      .length,
  }));
  assert.deepEqual(leases, { type: 'leases', leases: expected, more: false });
  for (const { id } of model.leases) {
    const expectedKeys = model.entries.filter(({ lease }) => lease === id).map(({ key }) => key);
    assert.deepEqual(plain(keysByPage(machine, id)), plain(expectedKeys.toSorted((a, b) => Buffer.compare(a, b))));
  }
  assert.deepEqual(machine.query({ type: 'members' }), {
    type: 'members',
    leaseReads: model.leaseReads,
    members: model.members,
  });
  const { changedAt, nextMember } = machine.membership();
  assert.deepEqual([changedAt, machine.level, nextMember], [model.membersChangedAt, model.level, model.nextMember]);
  for (const name of names) {
    compareLock(machine.query({ type: 'lock', name }), model, name);
    compareLosses(machine, model, name);
  }
}

function keysByPage(machine: MachineMember['machine'], lease: number): Uint8Array[] {
  const keys: Uint8Array[] = [];
  for (;;) {
    const page = machine.query({ type: 'leaseKeys', lease, after: keys.at(-1) ?? null, limit: 2 });
    assert.ok(page.type === 'leaseKeys' && page.keys.length <= 2);
    keys.push(...page.keys);
    if (!page.more) return keys;
  }
}

function awaitedBy({ requests }: Model, session: number): LockName[] {
  const awaited = requests
    .filter((request) => request.session === session && (request.fence === 0 || request.upgrading))
    .toSorted((a, b) => a.sequence - b.sequence)
    .flatMap(({ claims }) => claims.map(({ name }) => name))
    .filter(({ kind }) => kind !== 'election');
  return [...new Map(awaited.map((name) => [`${name.kind} ${name.name.join()}`, name])).values()];
}

function compareLock(found: Result | ErrorResponse, model: Model, name: LockName): void {
  const waiter = (request: ModelRequest): object => {
    const claim = claimOf(request, name)!;
    const { session, sequence, sinceWallMs } = request;
    return {
      session,
      sequence,
      mode: claim.mode,
      count: claim.mode === 'permits' ? claim.count : 1,
      sinceWallMs,
      owner: null,
      process: null,
    };
  };
  const occupants = model.occupants(name);
  const queue = model.queue(name);
  const upgrading = occupants.filter((request) => request.upgrading);
  const [first] = [...occupants, ...queue];
  const claim = first === undefined ? null : claimOf(first, name);
  assert.deepEqual(plain(found), {
    type: 'lock',
    lock: plain({
      name,
      limit: claim?.mode === 'permits' ? claim.limit : null,
      holding: model.holders(name).length,
      holders: occupants.map((request, i) => ({
        ...waiter(request),
        fence: request.fence,
        delayMs: request.delayMs > 0 ? request.delayMs : null,
        waitsFor: request.delayMs > 0 || i >= maxExplainedHolders ? [] : awaitedBy(model, request.session),
      })),
      waiting: upgrading.length + queue.length,
      queue: [
        ...upgrading.map((request) => ({ ...waiter(request), mode: 'exclusive', priority: 0 })),
        ...queue.map((request) => ({ ...waiter(request), priority: request.priority })),
      ],
    }),
  });
}

function compareLosses(machine: MachineMember['machine'], model: Model, name: LockName): void {
  const lost = machine.query({ type: 'lostHolds', prefix: new Uint8Array(), name, sinceWallMs: 0, limit: 0 });
  assert.ok(lost.type === 'lostHolds', lost.type);
  assert.deepEqual(
    plain(lost.holds.map(({ cause, fence, locks, session }) => ({ cause, fence, locks, session }))),
    plain(model.lost.filter(({ locks }) => locks.map(nameText).includes(nameText(name)))),
  );
}

function plainApplied(applied: Applied): unknown {
  return plain({ ...applied, events: applied.events === null ? null : plainEvents([applied.events]) });
}

/** Returns the records after a full sweep and checkpoint. They must be the same on every member. */
function finalRecords(member: MachineMember): unknown {
  member.checkpoint();
  while (!member.machine.sweep(3).done);
  member.checkpoint();
  assert.ok(member.machine.query(range(everything)).type === 'range');
  return plain(member.store.comparable());
}

function sortedDeadlines(member: MachineMember): unknown {
  const { leases, delays } = member.machine.deadlines();
  return { leases, delays: delays.map((delay) => JSON.stringify(plain(delay))).toSorted() };
}

function identityOf({ command }: LogEntry): Identity | null {
  return command === null ? null : decodeEntryPayload(command).commands[0]!.identity;
}

function codeOf(response: { type: string }): string {
  return 'code' in response ? String(response.code) : response.type;
}

/** Returns the classes that the modules of locks and sessions export. Keys are rows of tables, and not objects. */
async function findClasses(): Promise<(new () => unknown)[]> {
  const paths = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' });
  const modules = paths.filter((path) => /^(locks|sessions).[\w-]+\.ts$/.test(path));
  const exported = await Promise.all(modules.map(async (path) => Object.values(await import(`./${path}`))));
  return exported.flat().filter((value): value is new () => unknown => String(value).startsWith('class'));
}
