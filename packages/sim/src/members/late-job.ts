// A job that is due makes progress, however slow the cluster is and however far behind the job has fallen.
import { type CronOptions, cron } from '@conclave/client/jobs';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { limits } from '@conclave/protocol';
import { assertInvariant } from '../violation.ts';
import { expectedError } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import type { MemberHost } from './host.ts';
import type { MemberObserver } from './observer.ts';

interface World {
  readonly scheduler: VirtualScheduler;
  readonly hosts: readonly MemberHost[];
  readonly observers: readonly MemberObserver[];
  readonly addClient: (name: string, random: Random) => ClientProcess;
  readonly runUntil: (timeMs: number) => void;
}

const name = 'late';
const requiredRuns = 2;
/** A read must fit into the shortest grace period, which is a second. */
const maxDelayMs = 300;
/** Several times what the runs need at the longest delay. */
const limitMs = 60_000;
const checkMs = 100;

/** Slows down the links of all clients, and starts an instance of a job that has missed up to a year of firings. */
export function runLateJob(random: Random, { addClient, hosts, observers, runUntil, scheduler }: World): void {
  const client = addClient(name, random.fork('client'));
  const schedule = `${random.pick(['*', '*', '*/2', '*/3'])} * * * * *`;
  const options: CronOptions = {
    // Some runs scale the default down to a second, and no client can keep such a lock over these links.
    ttlMs: limits.defaultTtlMs,
    catchUp: random.pick(['none', 'latest', 'all'] as const),
    ...(random.chance(0.3) && { graceMs: 0 }),
  };
  const [delayMs, behindMs] = [random.between(0, maxDelayMs), random.pick([0, 10_000, 365 * 86_400_000])];
  const job = { runs: 0, isClosed: false };
  client.process.spawn(async () => {
    const sdk = await client.client();
    const last = new Date(client.wallMs - behindMs);
    await sdk.put(
      `jobs/cron/${name}`,
      JSON.stringify({ schedule, timezone: 'UTC', last, running: null, requestedAt: null }),
    );
    for (const { slowness } of hosts) slowness.clientsMs = delayMs;
    const instance = cron(
      sdk,
      name,
      schedule,
      ({ fence }) => {
        for (const observer of observers) observer.onWorkFinished?.({ id: 0, fence, task: null });
      },
      { ...options, onRun: () => job.runs++, onError: (error) => void expectedError(client, error, name) },
    );
    while (job.runs < requiredRuns) await client.process.sleep(checkMs);
    for (const { slowness } of hosts) slowness.clientsMs = 0;
    await instance.close();
    job.isClosed = true;
  });
  const deadline = scheduler.now + limitMs;
  while (!job.isClosed && scheduler.now < deadline) runUntil(scheduler.now + checkMs);
  const setup = (): string => JSON.stringify({ schedule, ...options, delayMs, behindMs });
  assertInvariant(job.isClosed, 'a due job runs', () => `the job ran ${job.runs} times in ${limitMs} ms: ${setup()}`);
}
