import { type CallOptions, ConclaveError } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/admin';
import * as jobs from '@conclave/client/jobs';
import { closing, given, paged, type Row, read, row, type Scene } from './row.ts';

const writesKey = { effect: async ({ other }: Scene) => (await other.get('k'))?.text() };
const withKey = given(({ other }) => other.put('k', 'old'));
const withMirror = given(({ client, keep }) => keep(client.mirror('k')));

/** Changes the key in the background, so that the call under test is the only one that can fail. */
function change({ other }: Scene): void {
  other.put('k', 'new').catch(() => {});
}

const keyRows = [
  row('connect', ({ connect }, options) => connect(options), { isNotRetried: true }),
  row('Client.status', ({ client }, options) => client.status(options)),
  row('Client.get', ({ client }, options) => client.get('k', options)),
  row('Client.list', ({ client }, options) => client.list({ all: true }, options)),
  withKey('Client.list, iterated', ({ client }, options) => read(client.list({ all: true }, options)), paged),
  row('Client.put', ({ client }, options) => client.put('k', 'v', options), writesKey),
  withKey('Client.delete', ({ client }, options) => client.delete('k', options), writesKey),
  row('Client.txn', ({ client }, options) => client.txn({ then: [{ put: 'k', value: 'v' }] }, options), writesKey),
  withKey('listKeyHistory', ({ client }, options) => listKeyHistory(client, 'k', options)),
  row('Client.session', ({ client }, options) => client.session(options)),
  row('Client.announce', ({ client }, options) => client.announce('k', 'v', options)),
  given(({ client, keep }) => keep(client.announce('k', 'old')))('Announcement.update', (_, options, announcement) =>
    announcement.update('new', options),
  ),
  ...closing('Client', ({ client }) => client.lock('l').then(() => client)),
  ...closing('Session', ({ client }) => client.session()),
  ...closing('Announcement', ({ client }) => client.announce('k', 'v')),
];

const watchRows = [
  row('Client.watch', ({ client }, options) => client.watch('k', options), {
    follow: ({ other }, watcher) => Promise.all([other.put('k', 'v'), read(watcher, ({ type }) => type === 'events')]),
  }),
  row('Client.mirror', ({ client }, options) => client.mirror('k', options), {
    follow: ({ other }, mirror) => Promise.all([other.put('k', 'v'), read(mirror.changes(), () => true)]),
  }),
  given(({ client, keep }) => keep(client.watch('k')))('Watcher.next', (scene, _, watcher) => {
    change(scene);
    return watcher.next();
  }),
  withMirror('Mirror.changes', (scene, options, mirror) => {
    change(scene);
    return read(mirror.changes(options), () => true);
  }),
  withMirror('Mirror.waitFor', (scene, options, mirror) => {
    change(scene);
    return mirror.waitFor(mirror.revision + 1, options);
  }),
  ...closing('Watcher', ({ client }) => client.watch('k')),
  ...closing('Mirror', ({ client }) => client.mirror('k')),
];

const one = { permits: 1 };
const waitsForLock = { block: ({ other }: Scene) => other.lock('l') };
const withHeld = given(({ client, keep }) => keep(client.lock('l')));
const withShared = given(({ client, keep }) => keep(client.lock('l', { mode: 'shared' })));

function granted<T>(result: T): T {
  if (result) return result;
  throw new ConclaveError('LOCK_BUSY', 'the attempt was refused');
}

const lockRows = [
  row('Client.lock', ({ client }, options) => client.lock('l', options), waitsForLock),
  row('Client.lock, reentrant', ({ client }, options) => client.lock('l', { owner: client, ...options }), waitsForLock),
  row('Client.lockAll', ({ client }, options) => client.lockAll(['l', 'm'], options), waitsForLock),
  row('Client.tryLock', ({ client }, options) => client.tryLock('l', options).then(granted)),
  row('Client.tryLockAll', ({ client }, options) => client.tryLockAll(['l', 'm'], options).then(granted)),
  row(
    'Client.withLock',
    ({ client, work }, options) =>
      client.withLock('l', (lock) => work(lock).then(() => client.get('k', { timeoutMs: 1_000 })), options),
    waitsForLock,
  ),
  row('Semaphore.acquire', ({ client }, options) => client.semaphore('s', one).acquire(options), {
    block: ({ other }) => other.semaphore('s', one).acquire(),
  }),
  row('Semaphore.tryAcquire', ({ client }, options) => client.semaphore('s', one).tryAcquire(options).then(granted)),
  withHeld('Held.proof', (_, options, lock) => lock.proof('db', options)),
  withHeld('Held.dispose', async (_, __, lock) => lock[Symbol.asyncDispose]()),
  withHeld('Lock.release', (_, options, lock) => lock.release(options)),
  withHeld('SingleLock.downgrade', (_, options, lock) => lock.downgrade(options), {
    effect: async (_, lock) => lock.mode,
  }),
  withShared('SingleLock.upgrade', (_, options, lock) => lock.upgrade(options), {
    block: ({ other }) => other.lock('l', { mode: 'shared' }),
    effect: async (_, lock) => lock.mode,
  }),
  withShared('SingleLock.tryUpgrade', (_, options, lock) => lock.tryUpgrade(options).then(granted)),
];

const lead = ({ client, keep }: Scene) => keep(client.election('e').campaign('old'));
const withSuccessor = given(async (scene) => {
  const term = await lead(scene);
  const election = scene.other.election('e');
  election.campaign('next').catch(() => {});
  for (;;) {
    await scene.sleep(10);
    const [successor] = await election.candidates();
    if (successor !== undefined) return { term, successor };
  }
});

const electionRows = [
  row('Election.campaign', ({ client }, options) => client.election('e').campaign('v', options), {
    block: ({ other }) => other.election('e').campaign('other'),
  }),
  row('Election.leader', ({ client }, options) => client.election('e').leader(options)),
  row('Election.candidates', ({ client }, options) => client.election('e').candidates(options)),
  row('Election.observe', ({ client }, options) => client.election('e').observe(options), {
    follow: async ({ other }, observer) => {
      await (await other.election('e').campaign('brief')).resign();
      await read(observer, (leader) => leader?.text() === 'brief');
    },
  }),
  given(lead)('Leadership.proclaim', (_, options, term) => term.proclaim('new', options)),
  given(lead)('Leadership.resign', (_, options, term) => term.resign(options)),
  withSuccessor('Leadership.transfer', (_, options, { successor, term }) => term.transfer(successor, options), {
    ifRepeated: 'LOCK_LOST',
  }),
  ...closing('LeaderObserver', ({ client }) => client.election('e').observe()),
];

const yearly = '0 0 1 6 *';
const lastFired = (year: number) => (scene: Scene) => {
  const state = { schedule: yearly, timezone: 'UTC', last: new Date(Date.UTC(year, 5)), next: null, running: null };
  return scene.other.put('jobs/cron/j', JSON.stringify(state));
};

/** Keeps a job registered until its missed firing has run, or until it is stopped. */
async function runCron({ client, work }: Scene, options: CallOptions): Promise<AsyncDisposable> {
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const run = (context: jobs.CronContext) => work(context).then(finish);
  const job = jobs.cron(client, 'j', yearly, run, { catchUp: 'latest', ...options });
  client.on('state', (state) => state === 'closed' && finish());
  options.signal?.addEventListener('abort', finish);
  if (!options.signal?.aborted) await finished;
  options.signal?.removeEventListener('abort', finish);
  return job;
}

function leadOneTerm({ client, work }: Scene, options: CallOptions): Promise<void> {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, options.signal ?? stop.signal]);
  return jobs.runAsLeader(client, 'e', (term) => work(term).then(() => stop.abort()), { ...options, signal });
}

function runOneShard({ client, work }: Scene, options: CallOptions): Promise<void> {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, options.signal ?? stop.signal]);
  return jobs.runShards(client, 's', 1, (shard) => work(shard).then(() => stop.abort()), { ...options, signal });
}

const jobRows = [
  row('once', ({ client, work }, options) => jobs.once(client, 'j', work, options), {
    block: ({ other }) => other.lock('jobs/once/j'),
    isDone: async ({ other }) => (await jobs.inspectOnce(other, 'j'))?.state === 'done',
  }),
  given(lastFired(2024))('cron', runCron, {
    isDone: async ({ other }) => (await jobs.listCronRuns(other, 'j')).some(({ state }) => state === 'done'),
  }),
  row('runAsLeader', leadOneTerm),
  row('runShards', runOneShard),
  row('inspectOnce', ({ client }, options) => jobs.inspectOnce(client, 'j', options)),
  row('deleteOnce', ({ client }, options) => jobs.deleteOnce(client, 'j', options), {
    given: ({ other }) => jobs.once(other, 'j', () => {}),
    effect: ({ other }) => jobs.inspectOnce(other, 'j'),
  }),
  row('inspectCron', ({ client }, options) => jobs.inspectCron(client, 'j', options)),
  row('listCronRuns', ({ client }, options) => jobs.listCronRuns(client, 'j', options)),
  given(lastFired(2099))('deleteCron', ({ client }, options) => jobs.deleteCron(client, 'j', options), {
    effect: ({ other }) => jobs.inspectCron(other, 'j'),
  }),
  ...closing('CronHandle', async ({ client }) => jobs.cron(client, 'j', yearly, () => {})),
];

export const clientRows: readonly Row[] = [...keyRows, ...watchRows, ...lockRows, ...electionRows, ...jobRows];
