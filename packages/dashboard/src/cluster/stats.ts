import { type MemberSample, type StatsSpan, watchStats } from '@conclave/client/internal';
import { effect, type ReadonlySignal, signal } from '@preact/signals';
import { may } from '../auth/user.ts';
import { client } from './connection.ts';

export interface FreshSamples extends Readonly<Record<StatsSpan, readonly MemberSample[]>> {
  readonly member: number;
}

const latest = signal<ReadonlyMap<number, MemberSample>>(new Map());
const fresh = signal<readonly FreshSamples[]>([]);

/** The latest one-second sample of each member. That of an unreachable member tells when it was last seen. */
export const latestSamples: ReadonlySignal<ReadonlyMap<number, MemberSample>> = latest;
/** The samples from the most recent update. */
export const freshSamples: ReadonlySignal<readonly FreshSamples[]> = fresh;

const retryMs = 5_000;

async function subscribe(stopped: AbortSignal): Promise<void> {
  while (!stopped.aborted) {
    try {
      for await (const update of watchStats(client, { signal: stopped })) {
        fresh.value = update.members;
        latest.value = mergeLatest(latest.value, fresh.value);
      }
    } catch {
      // Keep showing the last values, and subscribe again after a delay.
    }
    await new Promise((resolve) => {
      setTimeout(resolve, retryMs);
    });
  }
}

function mergeLatest(
  before: ReadonlyMap<number, MemberSample>,
  update: readonly FreshSamples[],
): ReadonlyMap<number, MemberSample> {
  const merged = new Map(before);
  for (const { member, minutes } of update) {
    const last = minutes.at(-1);
    if (last !== undefined) merged.set(member, last);
  }
  return merged;
}

effect(() => {
  const abort = new AbortController();
  if (may.value.readCluster) void subscribe(abort.signal);
  return () => abort.abort();
});
