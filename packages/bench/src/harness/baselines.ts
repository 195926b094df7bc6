import { once } from 'node:events';
import { closeSync, fdatasync, openSync, writeSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ClassicLevel } from 'classic-level';
import { RunningProcess } from './running-process.ts';
import { percentile } from './statistics.ts';

/** Approximate size of the log entry for a 256-byte put. */
const recordBytes = 300;

export interface AppendTimes {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface BareAppend {
  /** A file append followed by fdatasync: the lower bound for any durable write. */
  readonly file: AppendTimes;
  /** One record put into LevelDB with `sync: true`. */
  readonly level: AppendTimes;
}

/** Measures each kind of append for `seconds`. */
export async function measureBareAppend(directory: string, seconds: number): Promise<BareAppend> {
  return { file: await appendToFile(directory, seconds), level: await putIntoLevelDb(directory, seconds) };
}

const sync = promisify(fdatasync);

async function appendToFile(directory: string, seconds: number): Promise<AppendTimes> {
  const file = openSync(join(directory, 'bare-append'), 'a');
  const record = Buffer.alloc(recordBytes, 'r');
  try {
    // Sync on the thread pool, as a member does.
    return await timeAppends(seconds, async () => {
      writeSync(file, record);
      await sync(file);
    });
  } finally {
    closeSync(file);
  }
}

async function putIntoLevelDb(directory: string, seconds: number): Promise<AppendTimes> {
  const level = new ClassicLevel<string, Uint8Array>(join(directory, 'bare-level'), { valueEncoding: 'view' });
  await level.open();
  const record = new Uint8Array(recordBytes).fill(0x72);
  let next = 0;
  try {
    return await timeAppends(seconds, async () => level.put(String(next++).padStart(12, '0'), record, { sync: true }));
  } finally {
    await level.close();
  }
}

async function timeAppends(seconds: number, append: () => Promise<void>): Promise<AppendTimes> {
  const timesMs: number[] = [];
  const endMs = performance.now() + seconds * 1_000;
  for (let nowMs = performance.now(); nowMs < endMs; ) {
    await append();
    const previousMs = nowMs;
    nowMs = performance.now();
    timesMs.push(nowMs - previousMs);
  }
  return { p50Ms: percentile(timesMs, 50), p99Ms: percentile(timesMs, 99) };
}

const processFile = join(import.meta.dirname, 'baselines.process.ts');

export const ack: Uint8Array = new Uint8Array(1);

/** Splits the socket's data into fixed-size records. */
export function forEachRecord(socket: Socket, handle: (record: Uint8Array) => void): void {
  let rest: Uint8Array = new Uint8Array(0);
  socket.on('data', (chunk: Buffer) => {
    let bytes: Uint8Array = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    for (; bytes.length >= recordBytes; bytes = bytes.subarray(recordBytes)) handle(bytes.subarray(0, recordBytes));
    rest = bytes;
  });
}

/**
 * Measures the minimum latency of a replicated write: four processes on raw TCP, one synced LevelDB put per node, and a
 * response once two of three are done. This is the fair baseline when CPU, not the disk, limits latency.
 */
export async function measureBarePath(directory: string, seconds: number): Promise<{ readonly p50Ms: number }> {
  const start = (name: string, ...ports: readonly string[]): RunningProcess =>
    new RunningProcess(
      process.execPath,
      [...process.execArgv, processFile, join(directory, name), ...ports],
      join(directory, 'bare-path.log'),
    );
  const members = [start('bare-follower-1'), start('bare-follower-2')];
  try {
    const ports = await Promise.all(members.map(async (member) => member.firstLine()));
    const leader = start('bare-leader', ...ports);
    members.push(leader);
    const socket = connect({ port: Number(await leader.firstLine()), host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    const timesMs: number[] = [];
    const record = new Uint8Array(recordBytes).fill(0x72);
    const endMs = performance.now() + seconds * 1_000;
    for (let previousMs = performance.now(); previousMs < endMs; ) {
      socket.write(record);
      await once(socket, 'data');
      const nowMs = performance.now();
      timesMs.push(nowMs - previousMs);
      previousMs = nowMs;
    }
    socket.destroy();
    return { p50Ms: percentile(timesMs, 50) };
  } finally {
    await Promise.all(members.map(async (member) => member.stop()));
  }
}
