// The floor is the barest cluster that does the I/O of a workload with Node.js, TLS and LevelDB. No implementation on
// those parts can be expected to beat it.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import type { RunResult } from '../../harness/load.ts';
import { addressOf, killAll, startProgram } from '../../harness/programs.ts';
import type { GrpcTarget } from '../etcd-load.ts';
import { loadNative, type NativeLoad } from './native.ts';

const memberCount = 3;

export interface Floor extends GrpcTarget, AsyncDisposable {
  /** Runs a workload from this process, without gRPC. */
  load(load: NativeLoad): Promise<RunResult>;
}

/** Every read of this cluster returns `readKeys` values of `valueBytes`. */
export async function startFloor(directory: string, valueBytes: number, readKeys = 1): Promise<Floor> {
  const program = [...process.execArgv, join(import.meta.dirname, 'member.process.ts')];
  const members: Child[] = [];
  const ports: { readonly peer: number; readonly grpc: number; readonly native: number }[] = [];
  for (let id = 0; id < memberCount; id++) {
    const path = join(directory, `floor-${id}`);
    await mkdir(path);
    const args = [id, path, valueBytes, readKeys, ...ports.slice(0, 1).map(({ peer }) => peer)];
    members.push(startProgram([...program, ...args.map(String)]));
    const [peer = 0, grpc = 0, native = 0] = (await addressOf(members[id]!)).split(':').map(Number);
    ports.push({ peer, grpc, native });
  }
  const pids = members.map(({ pid }) => pid);
  const nativePorts = ports.map(({ native }) => native);
  return {
    endpoints: ports.map(({ grpc }) => `127.0.0.1:${grpc}`),
    pids,
    load: async (load) => loadNative(nativePorts, pids, load),
    [Symbol.asyncDispose]: async () => killAll(members),
  };
}
