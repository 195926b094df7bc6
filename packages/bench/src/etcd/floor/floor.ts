// The floor is the barest cluster that does the I/O of a workload with Node.js, TLS and LevelDB. No implementation on
// those parts can be expected to beat it.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import { addressOf, killAll, startProgram } from '../../harness/programs.ts';
import type { GrpcTarget } from '../etcd-load.ts';

const memberCount = 3;

/** Every read of this cluster returns one value of `valueBytes`. */
export async function startFloor(directory: string, valueBytes: number): Promise<GrpcTarget & AsyncDisposable> {
  const program = [...process.execArgv, join(import.meta.dirname, 'member.process.ts')];
  const members: Child[] = [];
  const ports: { readonly peer: number; readonly grpc: number }[] = [];
  for (let id = 0; id < memberCount; id++) {
    const path = join(directory, `floor-${id}`);
    await mkdir(path);
    const args = [id, path, valueBytes, ...ports.slice(0, 1).map(({ peer }) => peer)];
    members.push(startProgram([...program, ...args.map(String)]));
    const [peer = 0, grpc = 0] = (await addressOf(members[id]!)).split(':').map(Number);
    ports.push({ peer, grpc });
  }
  return {
    endpoints: ports.map(({ grpc }) => `127.0.0.1:${grpc}`),
    pids: members.map(({ pid }) => pid),
    [Symbol.asyncDispose]: async () => killAll(members),
  };
}
