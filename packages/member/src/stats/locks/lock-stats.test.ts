import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index } from '@conclave/core';
import { toLatin1 } from '@conclave/formats';
import {
  encodeMetadata,
  type Grant,
  type LockActivityResult,
  type LockName,
  type LockSpan,
  type Operation,
  Permissions,
  type RankedLock,
  type TopLocksResult,
} from '@conclave/protocol';
import { type Header, MachineMember } from '@conclave/state-machine/testing/member.ts';
import {
  acquire,
  acquireAll,
  election,
  expire,
  lock,
  namespace,
  release,
  session,
  sessionOpen,
} from '@conclave/state-machine/testing/operations.ts';
import { bytes } from '../../../testing/raw-client.ts';
import { grant } from '../../../testing/secure-members.ts';
import { stubContext } from '../../../testing/stubs.ts';
import { type Viewer, visiblePart } from '../../access/visibility.ts';
import { LockStats } from './lock-stats.ts';

const startMs = Date.UTC(2026, 0, 1);
const viewer = (...grants: Grant[]): Viewer => ({ principal: 'ana', permissions: new Permissions(grants) });
const admin = viewer(grant('admin'));
const names = (ranked: readonly RankedLock[]): string[] => ranked.map(({ name }) => toLatin1(name.name));
const order = lock('shop/orders/42');

/** A state machine with the namespace `shop/`, and sessions 1 to 6 on the hosts `web-1` to `web-6`. */
class Scene {
  readonly member = new MachineMember();
  nowMs = startMs;
  stats = this.newStats();
  #sequence = 0;

  constructor() {
    this.do(namespace('shop/'));
    for (let id = 1; id <= 6; id++) this.do({ ...sessionOpen(id), metadata: encodeMetadata({ host: `web-${id}` }) });
  }

  newStats(lastIndex = 0): LockStats {
    const raft = { status: () => ({ lastIndex }) as never };
    return new LockStats(stubContext({ machine: this.member.machine, clock: { wallMs: () => this.nowMs }, raft }));
  }

  do(operation: Operation, header: Header = {}): void {
    const applied = this.member.do(operation, { wallTimeMs: this.nowMs, ...header });
    assert.notEqual(applied.response?.type, 'error');
    this.stats.applied({ index: this.member.machine.applied.index as Index }, applied);
  }

  request(id: number, wanted: LockName | Operation): { release: () => void; cancel: (loss?: string) => void } {
    const send = (operation: Operation): void => this.do(operation, session(id, ++this.#sequence));
    send('type' in wanted ? wanted : acquire(wanted));
    const sequence = this.#sequence;
    return {
      release: () => send(release(sequence, this.member.machine.describeHold({ session: id, sequence })?.fence ?? 0)),
      cancel: (loss) => send({ type: 'lockCancel', sequence, loss: loss ?? null }),
    };
  }

  /** Session 2 waits for session 1, and releases at once. */
  contend(wanted: LockName | Operation, ms: number): void {
    const requests = [this.request(1, wanted), this.request(2, wanted)];
    this.nowMs += ms;
    for (const request of requests) request.release();
  }

  top(span: LockSpan = '5m', by = admin, prefix = ''): TopLocksResult {
    return this.stats.top(by, { about: 'topLocks', span, prefix: bytes(prefix), limit: 3 });
  }

  activity(name: LockName, by = admin): LockActivityResult {
    return this.stats.activity(by, { about: 'lockActivity', span: '1h', name });
  }

  /** Waits, holds, timeouts and losses by namespace. */
  get metrics(): Record<string, number[]> {
    const meters = [...this.stats.meters()];
    return Object.fromEntries(meters.map(([name, m]) => [name, [m.waits.count, m.holds.count, m.timeouts, m.losses]]));
  }
}

test('locks rank by the time waited, and add up under their pattern', () => {
  const scene = new Scene();
  for (const [name, ms] of Object.entries({ 'a/1': 30, 'a/2': 40, 'b/1': 50, c: 10 })) scene.contend(lock(name), ms);
  scene.request(1, lock('a/3')).release();
  const { locks, patterns } = scene.top();
  assert.deepEqual([...names(locks), ...names(patterns)], ['b/1', 'a/2', 'a/1', 'a/*', 'b/*']);
  assert.deepEqual([patterns[0]?.figures.waitMs, patterns[0]?.figures.grants], [70, 5]);
  assert.deepEqual(names(scene.top('5m', admin, 'a/').locks), ['a/2', 'a/1']);
});

test('the figures, the timeline and the metrics follow each request to its end', () => {
  const scene = new Scene();
  const [, patient, impatient] = [1, 2, 3, 4].map((id) => scene.request(id, order));
  for (const step of [
    impatient?.cancel,
    () => scene.do(expire(4, 1)),
    () => scene.do(expire(1, 1)),
    patient?.release,
  ]) {
    scene.nowMs += 100;
    step?.();
  }
  const { figures, requests } = scene.activity(order);
  assert.deepEqual(figures, {
    grants: 2,
    waits: 3,
    timeouts: 1,
    losses: 1,
    waitMs: 600,
    maxWaitMs: 300,
    holds: 2,
    holdMs: 400,
    maxHoldMs: 300,
    holders: [
      { owner: null, process: 'web-1', holds: 1, holdMs: 300, maxHoldMs: 300 },
      { owner: null, process: 'web-2', holds: 1, holdMs: 100, maxHoldMs: 100 },
    ],
  });
  assert.deepEqual(
    requests.map(({ end, grantedMs, process, queuedMs }) => `${process} ${end} ${grantedMs && grantedMs - queuedMs}`),
    ['web-2 released 300', 'web-1 expired 0', 'web-4 expired null', 'web-3 gave-up null'],
  );
  assert.deepEqual(scene.metrics, { '': [0, 0, 0, 0], 'shop/': [4, 2, 1, 1] });
  scene.do(namespace('shop/', null));
  scene.request(2, order).release();
  assert.deepEqual(scene.metrics, { '': [1, 1, 0, 0] });
});

test('a cancel that crosses with its grant is a timeout, and one after a loss is not', () => {
  const scene = new Scene();
  const [holder, crossing, late] = [1, 2, 3].map((id) => scene.request(id, order));
  holder?.release();
  crossing?.cancel();
  late?.cancel('the event loop was blocked');
  const { figures } = scene.activity(order);
  assert.deepEqual([figures?.grants, figures?.timeouts], [2, 1]);
});

test("the expiry of an idle job's lock pages nobody, and a similar name is an ordinary lock", () => {
  const scene = new Scene();
  for (const name of ['shop/jobs/cron/report', 'printjobs/once/1']) scene.request(1, lock(name)).cancel('blocked');
  assert.deepEqual(scene.metrics, { '': [1, 1, 0, 1], 'shop/': [0, 0, 0, 0] });
});

test('a request for several locks counts once in their pattern and namespace', () => {
  const scene = new Scene();
  scene.contend(acquireAll(['shop/1', 'shop/2'].map((name) => ({ mode: 'exclusive', name: lock(name) }))), 10);
  const { locks, patterns } = scene.top();
  assert.deepEqual(
    [...locks, ...patterns].map(({ figures }) => figures.waitMs),
    [10, 10, 10],
  );
  assert.deepEqual(scene.metrics['shop/'], [2, 2, 0, 0]);
});

test('the processes with the longest holds stay', () => {
  const scene = new Scene();
  for (const id of [2, 5, 3, 4, 6, 1]) {
    const request = scene.request(id, order);
    scene.nowMs += id;
    request.release();
  }
  assert.equal(
    scene
      .activity(order)
      .figures?.holders.map(({ process }) => process)
      .join(),
    'web-6,web-5,web-4,web-3',
  );
});

test('each span has exactly the waits since the time that it reports', () => {
  const scene = new Scene();
  const endsMs: number[] = [];
  for (let i = 0; i < 250; i++) {
    scene.contend(order, i < 200 ? 500_000 : 17_000);
    endsMs.push(scene.nowMs);
  }
  for (const [span, minutes] of [
    ['5m', 5],
    ['1h', 60],
    ['1d', 1_440],
  ] as const) {
    const { locks, sinceMs } = scene.top(span);
    assert.equal(locks[0]?.figures.waits, endsMs.filter((ms) => ms >= sinceMs).length);
    const share = (scene.nowMs - sinceMs) / (minutes * 60_000);
    assert.ok(share >= 1 && share <= 1.2, `${span} covers ${share} of its length`);
  }
  scene.nowMs += 6 * 60_000;
  assert.deepEqual(scene.top().locks, []);
});

test('a clock that jumps back leaves no negative time, and no figures in the future', () => {
  const scene = new Scene();
  scene.contend(order, 10);
  scene.contend(order, -7_200_000);
  assert.equal(scene.top().locks[0]?.figures.waitMs, 10);
  scene.nowMs += 6 * 60_000;
  assert.deepEqual(scene.top().locks, []);
});

test('a stuck lock ranks and names its holder, also after a restart or a snapshot', () => {
  const scene = new Scene();
  const [holder] = [1, 2].map((id) => scene.request(id, order));
  scene.nowMs += 600_000;
  const restart = (): void => {
    scene.member.checkpoint();
    scene.member.restart();
    scene.stats = scene.newStats();
    assert.equal(scene.top('1h').sinceMs, startMs);
  };
  for (const step of [null, restart, () => scene.stats.snapshotInstalled(), holder?.release]) {
    step?.();
    for (const [first] of [scene.top().locks, scene.top().patterns]) {
      const { holdMs, holders, waitMs, waits } = first?.figures ?? assert.fail('nothing ranks');
      assert.deepEqual([waits, waitMs, holdMs, holders[0]?.process], [1, 600_000, 600_000, 'web-1']);
    }
  }
});

test('a forgotten lock names its holder, although every waiter has given up', () => {
  const scene = new Scene();
  const [, waiter] = [1, 2].map((id) => scene.request(id, order));
  scene.nowMs += 2_000;
  waiter?.cancel();
  scene.nowMs += 60_000;
  const { locks, patterns } = scene.top();
  for (const figures of [locks[0]?.figures, patterns[0]?.figures, scene.activity(order).figures])
    assert.deepEqual([figures?.timeouts, figures?.maxHoldMs, figures?.holders[0]?.process], [1, 62_000, 'web-1']);
});

test('replayed entries count at their own time, and not again in the metrics', () => {
  const scene = new Scene();
  scene.nowMs = startMs + 600_000;
  scene.stats = scene.newStats(scene.member.machine.applied.index + 4);
  scene.nowMs = startMs;
  scene.contend(order, 10);
  scene.nowMs = startMs + 600_000;
  assert.deepEqual([scene.top().locks.length, scene.top('1h').locks.length, scene.top('1h').sinceMs], [0, 1, startMs]);
  assert.deepEqual(scene.metrics['shop/'], [0, 0, 0, 0]);
});

test("standby candidates and cron instances are no contention, and leave an election's earlier leaders", () => {
  const scene = new Scene();
  for (const name of [election('shop/outbox'), lock('shop/jobs/cron/report')]) {
    for (const id of [1, 2, 3]) scene.request(id, name);
  }
  scene.nowMs += 1_000;
  scene.do(expire(1, 1));
  for (let i = 0; i < 100; i++) scene.request(4, election('shop/outbox')).cancel();
  assert.deepEqual([scene.top().locks, scene.top().patterns, scene.metrics['shop/']], [[], [], [0, 0, 0, 1]]);
  const { requests } = scene.activity(election('shop/outbox'));
  assert.deepEqual(
    requests.map(({ end, process }) => `${process} ${end}`),
    ['web-1 expired'],
  );
});

test('a viewer gets only the locks, totals and processes that its grants cover', () => {
  const scene = new Scene();
  for (const name of ['bank/1', 'bank/2', 'bank/3']) scene.contend(lock(name), 99);
  scene.contend(order, 10);
  const seen = (...grants: Grant[]): string[] => {
    const { locks, patterns } = scene.top('5m', viewer(...grants));
    return [...locks, ...patterns].map(({ figures, name }) => `${toLatin1(name.name)} ${figures.holders[0]?.process}`);
  };
  const reader = grant('locks read', 'shop/');
  assert.deepEqual(seen(grant('cluster read'), grant('semaphores read')), []);
  assert.deepEqual(seen(grant('locks read', 'bank/1')), ['bank/1 null']);
  assert.deepEqual(seen(reader, grant('locks revoke', 'shop/orders/42')), [
    'shop/orders/42 web-1',
    'shop/orders/* null',
  ]);
  assert.deepEqual(scene.activity(lock('bank/1'), viewer(reader)), scene.activity(lock('unused')));
  assert.equal(scene.activity(order, viewer(reader)).requests[0]?.process, null);
});

test('a holder lists what its session waits for, without standby waits and unreadable names', () => {
  const scene = new Scene();
  scene.request(2, order);
  for (const name of [lock('shop/stock'), lock('bank/1'), election('shop/outbox'), lock('shop/jobs/cron/report')]) {
    for (const id of [1, 2, 2]) scene.request(id, name);
  }
  const waitsFor = (by: Viewer): unknown => {
    const response = visiblePart(by, scene.member.machine.query({ type: 'lock', name: order }));
    return response.type === 'lock' && response.lock.holders[0]?.waitsFor.map(({ name }) => toLatin1(name));
  };
  assert.deepEqual(waitsFor(admin), ['shop/stock', 'bank/1']);
  assert.deepEqual(waitsFor(viewer(grant('locks read', 'shop/'))), ['shop/stock']);
});
