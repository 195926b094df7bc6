// Searches for lock entries that take long to apply. It queues random groups of requests behind one holder, and then
// ends that holder and some of them.
//   node --conditions=conclave-source packages/state-machine/testing/slow-entries.ts [scenarios] [seed]
import { type LockClaim, limits, type Operation } from '@conclave/protocol';
import * as fc from 'fast-check';
import { MachineMember } from './member.ts';
import { acquireAll, lock, session, sessionOpen } from './operations.ts';

const requestsPerSession = 20;
const reported = 5;

const group = fc.record({
  count: fc.constantFrom(1, 1_000, 5_000),
  locks: fc.constantFrom(1, 2, limits.maxLockClaims, limits.maxLockClaims),
  exclusive: fc.constantFrom('none', 'none', 'first', 'last'),
  priority: fc.constantFrom<number | 'rising'>(0, 0, 0, 1, 'rising'),
  lockDelayMs: fc.constantFrom(0, 0, 1_000),
  /** If true, each request has its own client, and shares only its first lock with other requests. */
  isPrivate: fc.boolean(),
});
const holder = { count: 1, locks: 1, exclusive: 'first', priority: 0, lockDelayMs: 0, isPrivate: false } as const;
const ending = fc.record({ group: fc.nat(3), how: fc.constantFrom('close', 'close', 'revoke', 'revoke now') });
const scenario = fc.record({
  groups: fc.array(group, { minLength: 3, maxLength: 3 }),
  endings: fc.array(ending, { minLength: 4, maxLength: 4 }),
});

type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;

function claimsOf({ exclusive, isPrivate, locks }: ValueOf<typeof group>, owner: number): LockClaim[] {
  return Array.from({ length: locks }, (_, i) => {
    const isExclusive = { none: false, first: i === 0, last: i === locks - 1 }[exclusive];
    return { name: lock(isPrivate && i > 0 ? `${owner}/${i}` : `${i}`), mode: isExclusive ? 'exclusive' : 'shared' };
  });
}

/** Returns the CPU time of the slowest entry, in milliseconds. */
function run({ endings, groups }: ValueOf<typeof scenario>): number {
  const member = new MachineMember();
  let [sessions, fence, slowestMs] = [0, 0, 0];
  const apply = (...command: Parameters<MachineMember['do']>): void => {
    const before = process.cpuUsage();
    const { notifications, response } = member.do(...command);
    slowestMs = Math.max(slowestMs, process.cpuUsage(before).user / 1_000);
    for (const each of [response, ...notifications])
      if (each && 'fence' in each) fence = Math.max(fence, each.fence ?? 0);
  };
  const open = (): void => {
    const secretHash = new Uint8Array(Uint32Array.of(++sessions, 0, 0, 0, 0, 0, 0, 0).buffer);
    apply({ ...sessionOpen(), secretHash }, { flow: { client: `${sessions}`, connection: 1 } });
  };
  const firstSessions = [holder, ...groups].map((each) => {
    const first = sessions + 1;
    for (let i = 0; i < each.count; i++) {
      const sequence = each.isPrivate ? 1 : (i % requestsPerSession) + 1;
      if (sequence === 1) open();
      const priority = each.priority === 'rising' ? i % (limits.maxLockPriority + 1) : each.priority;
      const request = acquireAll(claimsOf(each, sessions), { priority, lockDelayMs: each.lockDelayMs });
      apply(request, session(sessions, sequence));
    }
    return first;
  });
  const close = (id: number): Operation => ({ type: 'sessionClose', session: id, loss: null });
  for (const { group: index, how } of [{ group: 0, how: 'close' }, ...endings]) {
    const id = firstSessions[index]!;
    if (how === 'close') apply(close(id), session(id, requestsPerSession + 1));
    else apply({ type: 'lockRevoke', name: lock('0'), fence, holder: null, now: how === 'revoke now' });
  }
  return slowestMs;
}

const [numRuns = 100, seed = 1] = process.argv.slice(2).map(Number);
const scenarios = await fc.sample(fc.noBias(scenario), { numRuns, seed });
const results = scenarios.map((each) => ({ ...each, ms: run(each) }));
for (const { ms, ...each } of results.toSorted((a, b) => b.ms - a.ms).slice(0, reported))
  console.log(`${ms.toFixed(0).padStart(6)} ms  ${JSON.stringify(each)}`);
