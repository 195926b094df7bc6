import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConclaveError } from '@conclave/formats';
import {
  encodeMemberMessage,
  joinFrames,
  ProtocolError,
  protocolVersion,
  toErrorBody,
  type Welcome,
} from '@conclave/protocol';
import type { Environment, SocketEvents } from '../platform/environment.ts';
import { realEnvironment } from '../platform/real-environment.ts';
import { CredentialSource } from './credentials.ts';
import { Link } from './link.ts';

/** How an address behaves. A number is the delay in milliseconds until the socket opens, followed by a welcome. */
type Behavior = number | 'silent' | 'refused' | 'forbidden' | 'never welcomes' | 'says goodbye';

const goodbye = {
  type: 'goodbye',
  error: toErrorBody(new ProtocolError('UNAUTHENTICATED', 'the token has expired by this clock')),
  retryAfterMs: null,
} as const;

interface Dialed {
  readonly url: string;
  readonly atMs: number;
  readonly events: SocketEvents;
  hasSent: boolean;
  isClosed: boolean;
}

/** A link in virtual time, with scripted addresses. */
class Scenario {
  readonly dialed: Dialed[] = [];
  readonly rejections: ConclaveError[] = [];
  readonly link: Link;
  nowMs = 0;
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
      report: assert.ifError,
    };
    this.link = new Link(environment, {
      endpoints: configured,
      author: null,
      credentials: new CredentialSource(realEnvironment, undefined, () => assert.fail('nothing to renew')),
      unauthenticated: () => {},
      patienceMs: () => 2_000,
      liveSession: () => null,
      answered: () => {},
      isOverdue: () => false,
      beforeFrame: () => {},
      stateChanged: () => {},
      refused: () => {},
      lacksQuorum: () => false,
      rejected: (error) => this.rejections.push(error),
    });
    this.link.start();
  }

  /** Runs until the condition is true, and returns the elapsed milliseconds. */
  until(condition: () => boolean): number {
    const startedMs = this.nowMs;
    while (!condition()) {
      const next = this.#due.toSorted((a, b) => a.atMs - b.atMs)[0];
      assert.notEqual(next, undefined, 'no timer is pending');
      assert.equal(this.nowMs < 3_600_000, true, 'the condition is still false after an hour');
      if (next === undefined) break;
      this.#due = this.#due.filter((other) => other !== next);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.run();
    }
    return this.nowMs - startedMs;
  }

  connected(): number {
    return this.until(() => this.link.isReady);
  }

  advance(ms: number): void {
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
      this.#due = this.#due.filter((other) => other !== timer);
    };
  }

  #open(url: string, events: SocketEvents): ReturnType<Environment['openSocket']> {
    const dialed: Dialed = { url, atMs: this.nowMs, events, hasSent: false, isClosed: false };
    this.dialed.push(dialed);
    const behavior = this.#behaviors[url] ?? 'silent';
    const emit = (run: () => void, delayMs: number): void => {
      this.#after(delayMs, () => {
        if (!dialed.isClosed) run();
      });
    };
    const close = (reason: string, isPermanent: boolean) => (): void => {
      dialed.isClosed = true;
      events.closed(reason, isPermanent);
    };
    if (behavior === 'refused') emit(close('ECONNREFUSED', false), 1);
    if (behavior === 'forbidden') emit(close('HTTP 403 Forbidden', true), 1);
    if (behavior === 'never welcomes' || behavior === 'says goodbye') emit(() => events.opened(), 1);
    if (typeof behavior === 'number') emit(() => events.opened(), behavior);
    return {
      isProgressing: behavior !== 'silent',
      send: () => {
        dialed.hasSent = true;
        const reply = typeof behavior === 'number' ? this.#welcome : behavior === 'says goodbye' ? goodbye : null;
        if (reply !== null) emit(() => events.received(joinFrames([encodeMemberMessage(reply)])), 1);
      },
      close: () => {
        dialed.isClosed = true;
      },
    };
  }

  get #welcome(): Welcome {
    return {
      type: 'welcome',
      level: null,
      version: protocolVersion,
      tracing: false,
      access: {
        principal: null,
        tokenId: null,
        sub: null,
        expiresAtMs: null,
        roles: [],
        grants: [],
        mode: 'off',
        rulesIndex: 0,
      },
      clusterId: 'c',
      incarnation: 1,
      memberId: 1,
      leaderId: 1,
      members: this.#advertised.map((clientUrl, i) => ({ id: i + 1, name: '', clientUrl })),
      revision: 0,
      windowRequests: 1,
      foundedAtMs: null,
      windowBytes: 1_024,
      maxFrameBytes: 1_024,
      sessions: [],
    };
  }
}

const members = ['ws://m1', 'ws://m2', 'ws://m3'];
const healthy = { 'ws://m1': 5, 'ws://m2': 5, 'ws://m3': 5 };
const seeds = Array.from({ length: 50 }, (_, i) => i + 1);

test('a client behind a tunnel reconnects through it at once, whatever addresses members advertise', () => {
  for (const seed of seeds) {
    const scenario = new Scenario({ 'ws://tunnel': 5 }, { configured: ['ws://tunnel'], advertised: members, seed });
    scenario.connected();
    for (let round = 0; round < 4; round++) {
      scenario.cut();
      const tookMs = scenario.connected();
      assert.equal(tookMs < 100, true, `${tookMs} ms, round ${round}, seed ${seed}`);
      scenario.advance(1_500);
    }
  }
});

test('a connection that breaks right after a long search for a member is replaced at once', () => {
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://tunnel': 'refused' };
    const scenario = new Scenario(behaviors, { configured: ['ws://tunnel'], advertised: members, seed });
    scenario.advance(20_000);
    behaviors['ws://tunnel'] = 5;
    scenario.connected();
    scenario.cut();
    const tookMs = scenario.connected();
    assert.equal(tookMs < 100, true, `${tookMs} ms, seed ${seed}`);
  }
});

test('failing over to a second tunnel takes under a second, and less once both have worked', () => {
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://t1': 5, 'ws://t2': 'refused' };
    const advertised = [...members, 'ws://m4', 'ws://m5', 'ws://m6', 'ws://m7'];
    const scenario = new Scenario(behaviors, { configured: ['ws://t1', 'ws://t2'], advertised, seed });
    scenario.connected();
    scenario.advance(2_000);
    for (const [round, limitMs] of [1_000, 300, 300, 300].entries()) {
      const [up, down] = round % 2 === 0 ? ['ws://t2', 'ws://t1'] : ['ws://t1', 'ws://t2'];
      Object.assign(behaviors, { [up]: 5, [down]: 'refused' });
      scenario.cut();
      const tookMs = scenario.connected();
      assert.equal(tookMs < limitMs, true, `${tookMs} ms, round ${round}, seed ${seed}`);
      scenario.advance(2_000);
    }
  }
});

test('silent addresses do not delay reconnecting to a tunnel that was briefly down', () => {
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://tunnel': 5 };
    const scenario = new Scenario(behaviors, { configured: ['ws://tunnel'], advertised: members, seed });
    scenario.connected();
    for (let round = 0; round < 3; round++) {
      scenario.advance(2_000);
      behaviors['ws://tunnel'] = 'refused';
      scenario.cut();
      scenario.advance(500);
      behaviors['ws://tunnel'] = 5;
      const tookMs = scenario.connected();
      assert.equal(tookMs < 2_000, true, `${tookMs} ms, round ${round}, seed ${seed}`);
    }
  }
});

test('the clients of a dead member spread over all other members', () => {
  const found = new Map<string, number>();
  for (let seed = 1; seed <= 300; seed++) {
    const behaviors: Record<string, Behavior> = { ...healthy };
    const scenario = new Scenario(behaviors, { configured: ['ws://m1'], advertised: members, seed });
    scenario.connected();
    for (const dead of members) {
      scenario.advance(2_000);
      Object.assign(behaviors, healthy, { [dead]: 'refused' });
      if (scenario.current?.url === dead) scenario.cut();
      scenario.connected();
    }
    const url = scenario.current?.url ?? '';
    found.set(url, (found.get(url) ?? 0) + 1);
  }
  assert.deepEqual([...found.keys()].toSorted(), ['ws://m1', 'ws://m2']);
  assert.equal(Math.min(...found.values()) > 75, true, JSON.stringify([...found]));
});

test('silent members cost a quarter of a second each', () => {
  const silent = Array.from({ length: 8 }, (_, i) => `ws://dead${i}`);
  for (const seed of seeds) {
    const scenario = new Scenario({ 'ws://alive': 5 }, { configured: [...silent, 'ws://alive'], seed });
    const tookMs = scenario.connected();
    assert.equal(tookMs <= 8 * 250 + 2_000, true, `${tookMs} ms, seed ${seed}`);
  }
});

test('a client makes one handshake with each member, however long the queues are, and keeps one connection', () => {
  for (const count of [1, 3, 7]) {
    const urls = Array.from({ length: count }, (_, i) => `ws://slow${i}`);
    const behaviors: Record<string, Behavior> = Object.fromEntries(urls.map((url) => [url, 5]));
    const scenario = new Scenario(behaviors, { configured: urls, advertised: urls });
    scenario.connected();
    for (const url of urls) behaviors[url] = 40_000;
    scenario.cut();
    assert.equal(scenario.connected() < 41_000, true, `${count} addresses`);
    scenario.advance(20_000);
    const attempts = scenario.dialed.slice(1);
    assert.deepEqual(attempts.map(({ url }) => url).toSorted(), urls);
    assert.ok(
      attempts.every(({ hasSent }) => hasSent),
      'no handshake was abandoned',
    );
    assert.equal(attempts.filter(({ isClosed }) => !isClosed).length, 1);
  }
});

test('a handshake that gets no answer at all is replaced, so that a healed network is found', () => {
  const behaviors: Record<string, Behavior> = {};
  const scenario = new Scenario(behaviors, { configured: ['ws://m1'] });
  scenario.advance(100_000);
  behaviors['ws://m1'] = 5;
  assert.equal(scenario.connected() <= 7_100, true);
});

test('a silent load balancer gets a second, parallel attempt', () => {
  const behaviors: Record<string, Behavior> = { 'ws://balancer': 5 };
  const scenario = new Scenario(behaviors, { configured: ['ws://balancer'] });
  scenario.connected();
  behaviors['ws://balancer'] = 'silent';
  scenario.cut();
  scenario.advance(500);
  behaviors['ws://balancer'] = 5;
  const tookMs = scenario.connected();
  assert.equal(tookMs < 2_000, true, `${tookMs} ms`);
});

test('a nearby member that never welcomes the client, or turns it away, does not interrupt a distant one', () => {
  for (const near of ['never welcomes', 'says goodbye'] as const) {
    for (const seed of seeds) {
      const scenario = new Scenario(
        { 'ws://far': 400, 'ws://near': near },
        { configured: ['ws://far', 'ws://near'], seed },
      );
      scenario.connected();
      assert.equal(scenario.dialed.filter(({ url }) => url === 'ws://far').length, 1, `seed ${seed}`);
    }
  }
});

test('a member that has turned the client away is tried as often as an address that has worked', () => {
  const gone = ['ws://m2', 'ws://m3', 'ws://m4', 'ws://m5'];
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://m1': 5, 'ws://new': 'says goodbye' };
    for (const url of gone) behaviors[url] = 'refused';
    const scenario = new Scenario(behaviors, { configured: Object.keys(behaviors), seed });
    scenario.connected();
    behaviors['ws://m1'] = 'refused';
    scenario.cut();
    scenario.advance(60_000);
    const count = (wanted: string): number => scenario.dialed.slice(-30).filter(({ url }) => url === wanted).length;
    assert.ok(count('ws://new') >= count('ws://m1') - 2, `seed ${seed}: ${count('ws://new')} and ${count('ws://m1')}`);
  }
});

test('members that turn the client away do not delay it on the way to one that it has not tried', () => {
  const advertised = [...members, 'ws://m4', 'ws://m5'];
  for (const seed of seeds) {
    const behaviors: Record<string, Behavior> = { 'ws://balancer': 5 };
    const scenario = new Scenario(behaviors, { configured: ['ws://balancer'], advertised, seed });
    scenario.connected();
    for (const url of advertised) behaviors[url] = 'says goodbye';
    Object.assign(behaviors, { 'ws://balancer': 'refused', 'ws://m5': 5 });
    scenario.cut();
    scenario.connected();
    const attempts = scenario.dialed.map(({ url }) => url).filter((url) => advertised.includes(url));
    assert.deepEqual(attempts, [...new Set(attempts)], `seed ${seed}`);
  }
});

test('the client avoids a member that keeps dropping it soon after the welcome', () => {
  const scenario = new Scenario(healthy, { configured: members });
  scenario.connected();
  const first = scenario.current?.url;
  for (let round = 0; round < 3 && scenario.current?.url === first; round++) {
    scenario.cut();
    scenario.connected();
  }
  assert.notEqual(scenario.current?.url, first);
});

test('connection attempts back off with jitter while the cluster is down', () => {
  const starts = seeds.map((seed) => {
    const scenario = new Scenario({}, { configured: ['ws://m1'], seed });
    scenario.until(() => scenario.dialed.length > 0);
    return scenario;
  });
  assert.deepEqual(new Set(starts.map(({ dialed }) => dialed[0]?.atMs)), new Set([0]));
  const scenarios = seeds.map((seed) => {
    const down = { 'ws://m1': 'refused', 'ws://m2': 'refused', 'ws://m3': 'refused' } as const;
    const scenario = new Scenario(down, { configured: members, seed });
    scenario.advance(60_000);
    return scenario;
  });
  const counts = scenarios.map(({ dialed }) => dialed.length);
  assert.equal(Math.max(...counts) < 110, true, `${Math.max(...counts)} attempts in a minute`);
  assert.equal(new Set(scenarios.map(({ dialed }) => dialed.at(-1)?.atMs)).size, seeds.length);
});

test('a rejection is reported only if every address rejects the client permanently', () => {
  const forbidden = new Scenario(
    { 'ws://m1': 'forbidden', 'ws://m2': 'forbidden' },
    { configured: ['ws://m1', 'ws://m2'] },
  );
  forbidden.until(() => forbidden.rejections.length > 0);
  const [error] = forbidden.rejections;
  assert.equal(error?.code, 'INVALID_ARGUMENT');
  assert.match(error?.message ?? '', /ws:\/\/m1: HTTP 403 Forbidden/);
  assert.equal(forbidden.nowMs < 1_000, true, `${forbidden.nowMs} ms`);
  const waiting = new Scenario(
    { 'ws://m1': 'forbidden', 'ws://m2': 'refused' },
    { configured: ['ws://m1', 'ws://m2'] },
  );
  waiting.advance(10_000);
  assert.equal(waiting.rejections.length, 0);
});
