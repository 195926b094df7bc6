// Connects a fleet to one member, kills that member, and prints a `Reconnects` as JSON.
// Arguments: CLIENTS ENDPOINT PID. The CA and the token come from CONCLAVE_CA and CONCLAVE_TOKEN.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type Session } from '@conclave/client';
import { percentile } from '../harness/statistics.ts';
import type { Reconnects } from './security.ts';

const concurrency = 32;
const timeoutMs = 120_000;
const pollMs = 50;
/** Lets the members finish the work of opening the sessions, and the clients learn of expired ones. */
const settleMs = 2_000;

const [count, endpoint = '', pid] = process.argv.slice(2);
const clients = Number(count);
const { CONCLAVE_TOKEN: credentials = '' } = process.env;
const sessions: Session[] = [];
/** When each client last became ready again. A client that is disconnected has no entry. */
const readyAtMs = new Map<number, number>();

async function openEvery(first: number): Promise<void> {
  for (let index = first; index < clients; index += concurrency) {
    // The client learns the other members from the welcome.
    const client = await connect({ endpoints: [endpoint], credentials, timeoutMs });
    sessions.push(await client.session());
    client.on('state', (state) => {
      if (state === 'ready') readyAtMs.set(index, performance.now());
      else readyAtMs.delete(index);
    });
  }
}

await Promise.all(Array.from({ length: concurrency }, async (_, first) => openEvery(first)));
await sleep(settleMs);
const movedEarly = readyAtMs.size;
const [killedAtMs, cpuBefore] = [performance.now(), process.cpuUsage()];
process.kill(Number(pid), 'SIGKILL');
while (readyAtMs.size < clients && performance.now() - killedAtMs < timeoutMs) await sleep(pollMs);
const { system, user } = process.cpuUsage(cpuBefore);
const waitsMs = [...readyAtMs.values()].map((atMs) => atMs - killedAtMs).filter((waitMs) => waitMs > 0);
const missing = clients - readyAtMs.size;
await sleep(settleMs);

const report: Reconnects = {
  clients: clients - movedEarly,
  missing,
  lostSessions: sessions.filter(({ signal }) => signal.aborted).length,
  p50Ms: percentile(waitsMs, 50),
  p99Ms: percentile(waitsMs, 99),
  maxMs: percentile(waitsMs, 100),
  clientCpuMs: (system + user) / 1_000,
};
process.stdout.write(`${JSON.stringify(report)}\n`, () => process.exit());
