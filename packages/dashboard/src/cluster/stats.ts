import { watchStats } from '@conclave/client/internal';
import type { MemberSample, StatsSpan } from '@conclave/protocol';
import { effect, type ReadonlySignal, signal } from '@preact/signals';
import { may } from '../auth/user.ts';
import { client } from './connection.ts';
import { poll } from './polling.ts';

export interface FreshSamples extends Readonly<Record<StatsSpan, readonly MemberSample[]>> {
  readonly member: number;
}

const latest = signal<ReadonlyMap<number, MemberSample>>(new Map());
const fresh = signal<readonly FreshSamples[]>([]);

/** The latest one-second sample of each member. That of an unreachable member tells when it was last seen. */
export const latestSamples: ReadonlySignal<ReadonlyMap<number, MemberSample>> = latest;
/** The samples from the most recent update. */
export const freshSamples: ReadonlySignal<readonly FreshSamples[]> = fresh;

async function subscribe(stopped: AbortSignal): Promise<void> {
  for await (const { members } of watchStats(client, { signal: stopped })) {
    fresh.value = members;
    const newest = members.flatMap(({ member, minutes }) => minutes.slice(-1).map((last) => [member, last] as const));
    latest.value = new Map([...latest.value, ...newest]);
  }
}

// If the subscription fails, the last values stay until the poll has renewed it.
effect(() => (may.value.readCluster ? poll(subscribe, { isDirect: true }) : undefined));
