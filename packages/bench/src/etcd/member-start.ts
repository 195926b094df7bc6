import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { probe } from '../harness/probe.ts';
import { readMemory } from '../harness/process-usage.ts';
import { conclaveBin, startProgram } from '../harness/programs.ts';
import { median } from '../harness/statistics.ts';

const readyTimeoutMs = 30_000;
const pollMs = 5;
/** Lets the member finish the work that follows its start, before its memory is read. */
const settleMs = 500;

export interface MemberStart {
  /** Time from the start of the process until `/readyz` succeeds. */
  readonly readyMs: number;
  readonly residentMiB: number;
}

/** Starts a new one-member cluster with and without `--etcd` in turn, and returns the medians. */
export async function measureMemberStarts(
  directory: string,
  rounds: number,
): Promise<Readonly<Record<'plain' | 'etcd', MemberStart>>> {
  const plain: MemberStart[] = [];
  const etcd: MemberStart[] = [];
  for (let round = 0; round < rounds; round++) {
    plain.push(await measureStart(join(directory, `plain-${round}`), []));
    etcd.push(await measureStart(join(directory, `with-etcd-${round}`), ['--etcd']));
  }
  return { plain: medianStart(plain), etcd: medianStart(etcd) };
}

async function measureStart(data: string, flags: readonly string[]): Promise<MemberStart> {
  const [clientPort, peerPort] = await stablePorts(2);
  const urls = `ws://127.0.0.1:${clientPort},ws://127.0.0.1:${peerPort}`;
  const args = ['server', '--data', data, '--id', '1', '--cluster', 'start', '--member', `1=${urls}`];
  const startedMs = performance.now();
  await using member = startProgram([conclaveBin, ...args, ...flags]);
  await waitFor(
    async () => probe(`http://127.0.0.1:${clientPort}/readyz`),
    readyTimeoutMs,
    () => member.output(),
    pollMs,
  );
  const readyMs = performance.now() - startedMs;
  await sleep(settleMs);
  return { readyMs, residentMiB: readMemory(member.pid).residentBytes / 2 ** 20 };
}

function medianStart(starts: readonly MemberStart[]): MemberStart {
  return {
    readyMs: median(starts.map(({ readyMs }) => readyMs)),
    residentMiB: median(starts.map(({ residentMiB }) => residentMiB)),
  };
}
