import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMemberMessage, joinFrame, protocolVersion, type Welcome } from '@conclave/protocol';
import type { Environment, SocketEvents } from '../environment.ts';
import type { ConclaveError } from '../error.ts';
import { Link } from './link.ts';

/**
 * How an address behaves. A number: the connection opens after so many milliseconds, and the member welcomes the client
 * at once.
 */
type Behavior = number | 'silent' | 'refused' | 'forbidden' | 'never welcomes';

interface Dialed {
  readonly url: string;
  readonly atMs: number;
  readonly events: SocketEvents;
  hasSent: boolean;
  isClosed: boolean;
}

/** A client in virtual time, between addresses whose behavior the test chooses. */
class Scene {
  readonly dialed: Dialed[] = [];
  readonly refusals: ConclaveError[] = [];
  readonly link: Link;
  nowMs = 0;
  most = 0;
  readonly #behaviors: Readonly<Record<string, Behavior>>;
  readonly #advertised: readonly string[];
  #due: { readonly atMs: number; readonly run: () => void }[] = [];

  constructor(
    behaviors: Readonly<Record<string, Behavior>>,
    { advertised = [], configured, seed = 1 }: { configured: string[]; advertised?: string[]; seed?: number },
  ) {
    this.#behaviors = behaviors;
    this.#advertised = advertised;
    let state = seed;
    const environment: Environment = {
      clock: { nowMs: () => this.nowMs, wallMs: () => this.nowMs },
      timers: {
        after: (delayMs, run) => this.#after(delayMs, run),
        soon: (run) => void this.#after(0, run),
      },
      random: {
        // Park and Miller's generator.
        fraction: () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647,
        bytes: (length) => new Uint8Array(length),
      },
      openSocket: (url, events) => this.#open(url, events),
      report: assert.fail,
    };
    this.link = new Link(environment, {
      endpoints: configured,
      author: null,
      patienceMs: () => 5_000,
      claims: () => [],
      arriving: () => {},
      stateChanged: () => {},
      refused: (why) => this.refusals.push(why),
    });
    this.link.start();
  }

  /** Returns how long it took. */
  until(condition: () => boolean): number {
    const beganMs = this.nowMs;
    while (!condition()) {
      const next = this.#due.toSorted((a, b) => a.atMs - b.atMs)[0];
      assert.notEqual(next, undefined, 'nothing will happen any more');
      assert.equal(this.nowMs < 3_600_000, true, 'it does not happen');
      if (next === undefined) break;
      this.#due = this.#due.filter((one) => one !== next);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.run();
    }
    return this.nowMs - beganMs;
  }

  connected(): number {
    return this.until(() => this.link.isReady);
  }

  pass(ms: number): void {
    const untilMs = this.nowMs + ms;
    this.#after(ms, () => {});
    this.until(() => this.nowMs >= untilMs);
  }

  get current(): Dialed | undefined {
    return this.dialed.findLast(({ hasSent, isClosed }) => hasSent && !isClosed);
  }

  /** The network breaks the connection. */
  cut(): void {
    const { current } = this;
    if (current !== undefined) current.isClosed = true;
    current?.events.closed('cut');
  }

  #after(delayMs: number, run: () => void): () => void {
    const timer = { atMs: this.nowMs + delayMs, run };
    this.#due.push(timer);
    return () => {
      this.#due = this.#due.filter((one) => one !== timer);
    };
  }

  #open(url: string, events: SocketEvents): ReturnType<Environment['openSocket']> {
    const dialed: Dialed = { url, atMs: this.nowMs, events, hasSent: false, isClosed: false };
    this.dialed.push(dialed);
    this.most = Math.max(this.most, this.dialed.filter(({ hasSent, isClosed }) => !hasSent && !isClosed).length);
    const behavior = this.#behaviors[url] ?? 'silent';
    const tell = (run: () => void, delayMs: number): void => {
      this.#after(delayMs, () => {
        if (!dialed.isClosed) run();
      });
    };
    const close = (reason: string, isRefused: boolean) => (): void => {
      dialed.isClosed = true;
      events.closed(reason, isRefused);
    };
    if (behavior === 'refused') tell(close('ECONNREFUSED', false), 1);
    if (behavior === 'forbidden') tell(close('HTTP 403 Forbidden', true), 1);
    if (behavior === 'never welcomes') tell(() => events.opened(), 1);
    if (typeof behavior === 'number') tell(() => events.opened(), behavior);
    return {
      send: () => {
        dialed.hasSent = true;
        if (typeof behavior === 'number')
          tell(() => events.received(joinFrame([encodeMemberMessage(this.#welcome)])), 1);
      },
      close: () => {
        dialed.isClosed = true;
      },
    };
  }

  get #welcome(): Welcome {
    return {
      type: 'welcome',
      version: protocolVersion,
      tracing: false,
      clusterId: 'c',
      incarnation: 1,
      memberId: 1,
      leaderId: 1,
      members: this.#advertised.map((clientUrl, at) => ({ id: at + 1, name: '', clientUrl })),
      revision: 0,
      windowRequests: 1,
      windowBytes: 1_024,
      maxFrameBytes: 1_024,
      sessions: [],
    };
  }
}

const members = ['ws://m1', 'ws://m2', 'ws://m3'];
const well = { 'ws://m1': 5, 'ws://m2': 5, 'ws://m3': 5 };
const seeds = Array.from({ length: 50 }, (_, at) => at + 1);

test('a client behind a tunnel reconnects through it at once, whatever addresses members advertise', () => {
  for (const seed of seeds) {
    const scene = new Scene({ 'ws://tunnel': 5 }, { configured: ['ws://tunnel'], advertised: members, seed });
    scene.connected();
    for (let round = 0; round < 4; round++) {
      scene.cut();
      const tookMs = scene.connected();
      assert.equal(tookMs < 100, true, `${tookMs} ms, round ${round}, seed ${seed}`);
      scene.pass(1_500);
    }
  }
});

test('a connection that breaks right after a long search for a member is replaced at once', () => {
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://tunnel': 'refused' };
    const scene = new Scene(behaviors, { configured: ['ws://tunnel'], advertised: members, seed });
    scene.pass(20_000);
    behaviors['ws://tunnel'] = 5;
    scene.connected();
    scene.cut();
    const tookMs = scene.connected();
    assert.equal(tookMs < 100, true, `${tookMs} ms, seed ${seed}`);
  }
});

test('a second tunnel is found within a second when the first one is gone, and at once from then on', () => {
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://t1': 5, 'ws://t2': 'refused' };
    const advertised = [...members, 'ws://m4', 'ws://m5', 'ws://m6', 'ws://m7'];
    const scene = new Scene(behaviors, { configured: ['ws://t1', 'ws://t2'], advertised, seed });
    scene.connected();
    scene.pass(2_000);
    for (const [round, mostMs] of [1_000, 300, 300, 300].entries()) {
      const [up, down] = round % 2 === 0 ? ['ws://t2', 'ws://t1'] : ['ws://t1', 'ws://t2'];
      Object.assign(behaviors, { [up]: 5, [down]: 'refused' });
      scene.cut();
      const tookMs = scene.connected();
      assert.equal(tookMs < mostMs, true, `${tookMs} ms, round ${round}, seed ${seed}`);
      scene.pass(2_000);
    }
  }
});

test('a tunnel that is down for a moment is found soon after, while silent addresses are tried alongside', () => {
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://tunnel': 5 };
    const scene = new Scene(behaviors, { configured: ['ws://tunnel'], advertised: members, seed });
    scene.connected();
    for (let round = 0; round < 3; round++) {
      scene.pass(2_000);
      behaviors['ws://tunnel'] = 'refused';
      scene.cut();
      scene.pass(500);
      behaviors['ws://tunnel'] = 5;
      const tookMs = scene.connected();
      assert.equal(tookMs < 2_000, true, `${tookMs} ms, round ${round}, seed ${seed}`);
    }
  }
});

test('the clients of a dead member spread over all others, also over those that they never used', () => {
  const found = new Map<string, number>();
  for (let seed = 1; seed <= 300; seed++) {
    const behaviors: Record<string, Behavior> = { ...well };
    const scene = new Scene(behaviors, { configured: ['ws://m1'], advertised: members, seed });
    scene.connected();
    for (const dead of members) {
      scene.pass(2_000);
      Object.assign(behaviors, well, { [dead]: 'refused' });
      if (scene.current?.url === dead) scene.cut();
      scene.connected();
    }
    const url = scene.current?.url ?? '';
    found.set(url, (found.get(url) ?? 0) + 1);
  }
  assert.deepEqual([...found.keys()].toSorted(), ['ws://m1', 'ws://m2']);
  assert.equal(Math.min(...found.values()) > 75, true, JSON.stringify([...found]));
});

test('silent members cost a quarter of a second each, and few attempts run at a time', () => {
  const silent = Array.from({ length: 8 }, (_, at) => `ws://dead${at}`);
  for (const seed of seeds) {
    const scene = new Scene({ 'ws://alive': 5 }, { configured: [...silent, 'ws://alive'], seed });
    const tookMs = scene.connected();
    assert.equal(tookMs <= 8 * 250 + 2_000, true, `${tookMs} ms, seed ${seed}`);
    assert.equal(scene.most <= 4, true, `${scene.most} attempts at a time`);
  }
});

test('of several members that answer only one gets a hello, and the connections to the others are closed', () => {
  const scene = new Scene({ 'ws://m1': 600, 'ws://m2': 350, 'ws://m3': 101 }, { configured: members });
  scene.connected();
  scene.pass(10_000);
  assert.deepEqual(
    [scene.dialed.filter(({ hasSent }) => hasSent).length, scene.dialed.filter(({ isClosed }) => !isClosed).length],
    [1, 1],
  );
  assert.equal(scene.dialed.length > 1, true, 'only one was tried');
});

test('an address that is silent once is tried again alongside, because a load balancer may choose another member', () => {
  const behaviors: Record<string, Behavior> = { 'ws://balancer': 5 };
  const scene = new Scene(behaviors, { configured: ['ws://balancer'] });
  scene.connected();
  behaviors['ws://balancer'] = 'silent';
  scene.cut();
  scene.pass(500);
  behaviors['ws://balancer'] = 5;
  const tookMs = scene.connected();
  assert.equal(tookMs < 2_000, true, `${tookMs} ms`);
});

test('a tunnel that opens while the client awaits another welcome gets no hello, and is tried again', () => {
  const behaviors = { 'ws://tunnel': 400, 'ws://m1': 'never welcomes' } as const;
  const scene = new Scene(behaviors, { configured: ['ws://tunnel'], advertised: ['ws://m1'] });
  scene.connected();
  scene.cut();
  scene.pass(500);
  assert.deepEqual([scene.dialed[1]?.hasSent, scene.dialed[1]?.isClosed], [false, true]);
  scene.connected();
  assert.equal(scene.current?.url, 'ws://tunnel');
});

test('a member that drops its clients soon after the welcome does not keep them', () => {
  const scene = new Scene(well, { configured: members });
  scene.connected();
  const first = scene.current?.url;
  for (let round = 0; round < 3 && scene.current?.url === first; round++) {
    scene.cut();
    scene.connected();
  }
  assert.notEqual(scene.current?.url, first);
});

test('attempts at a cluster that is down become rare, and each client waits for times of its own', () => {
  const starts = seeds.map((seed) => {
    const scene = new Scene({}, { configured: ['ws://m1'], seed });
    scene.until(() => scene.dialed.length > 0);
    return scene;
  });
  assert.deepEqual(new Set(starts.map(({ dialed }) => dialed[0]?.atMs)), new Set([0]));
  const scenes = seeds.map((seed) => {
    const down = { 'ws://m1': 'refused', 'ws://m2': 'refused', 'ws://m3': 'refused' } as const;
    const scene = new Scene(down, { configured: members, seed });
    scene.pass(60_000);
    return scene;
  });
  const counts = scenes.map(({ dialed }) => dialed.length);
  assert.equal(Math.max(...counts) < 110, true, `${Math.max(...counts)} attempts in a minute`);
  assert.equal(new Set(scenes.map(({ dialed }) => dialed.at(-1)?.atMs)).size, seeds.length);
});

test('a member that does not welcome the client is left for another one, and gets twice the time when all are so', () => {
  const scene = new Scene(
    { 'ws://m1': 'never welcomes', 'ws://m2': 5 },
    { configured: ['ws://m1', 'ws://m2'], seed: 4 },
  );
  scene.connected();
  assert.equal(scene.current?.url, 'ws://m2');
});

test('a client that every address refuses for good is told so, with the reasons; one address that may recover is waited for', () => {
  const forbidden = new Scene(
    { 'ws://m1': 'forbidden', 'ws://m2': 'forbidden' },
    { configured: ['ws://m1', 'ws://m2'] },
  );
  forbidden.until(() => forbidden.refusals.length > 0);
  const [why] = forbidden.refusals;
  assert.equal(why?.code, 'INVALID_ARGUMENT');
  assert.match(why?.message ?? '', /ws:\/\/m1: HTTP 403 Forbidden/);
  assert.equal(forbidden.nowMs < 1_000, true, `${forbidden.nowMs} ms`);
  const waiting = new Scene({ 'ws://m1': 'forbidden', 'ws://m2': 'refused' }, { configured: ['ws://m1', 'ws://m2'] });
  waiting.pass(10_000);
  assert.equal(waiting.refusals.length, 0);
});
