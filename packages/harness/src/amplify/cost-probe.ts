// Measures what a shape costs a member that has room, and compares the memory with the member's charge.
import { connectionBytes } from '@conclave/member/src/admission/limits.ts';
import { Attacker, sample } from './attacker.ts';
import type { MeasuredMember } from './measured-member.ts';
import type { Shape } from './operations.ts';

export const maxBytesPerChargedByte = 1.5;
/** Each round counts as charged at least this much, which covers bytecode and other noise. */
const noiseBytes = 131_072;
/** Each measurement adds this much to LevelDB's write buffers. */
const nativeNoiseBytes = 2 * 2 ** 20;
/** Room for the tables that the estimate leaves out, such as the lost holds. */
const maxUnchargedBytes = 8 * 2 ** 20;
const minRounds = 3;
const maxRounds = 7;
/** The first round has about this many bytes of requests, where each of their values counts as `valueBytes` more. */
const roundBytes = 2 * 2 ** 20;
const valueBytes = 512;
const minRoundLengths = { native: 4, grpc: 4, http: 4, connection: 32 };
const maxRoundLengths = { native: 256, grpc: 64, http: 64, connection: 64 };
/** No pool counts an open connection. The member limits their number instead, and plans half of the room for TLS. */
const plainConnectionBytes = connectionBytes / 2;

export interface Costs {
  /** Retained bytes per charged byte. */
  readonly memory: number;
  /** Microseconds per request, and per KiB of a larger one. */
  readonly cpu: number;
  /** Milliseconds of the longest turn of the event loop. */
  readonly step: number;
  /** Bytes per request. */
  readonly output: number;
}

export interface CostResult {
  readonly costs: Costs;
  /** Describes growth that stayed above the limit in all rounds, or `null`. */
  readonly problem: string | null;
  /** Whether the state has become so large that the guard could refuse the next shape. */
  readonly isMemberFull: boolean;
}

/** Returns the number of requests in the first round. */
export function roundLength(shape: Shape, outputBytes = 0): number {
  const { bytes, transport, values } = sample(shape);
  const length = Math.ceil(roundBytes / (bytes + outputBytes + values.count * valueBytes));
  return Math.max(minRoundLengths[transport], Math.min(length, maxRoundLengths[transport]));
}

/** Sends rounds of requests, most twice as long as the last, until one takes no more memory than it should. */
export async function probeCosts(member: MeasuredMember, shape: Shape): Promise<CostResult> {
  using attacker = new Attacker(member, 'root');
  const { batchLength, bytes, transport } = sample(shape);
  const measure = async () => {
    const { capacityBytes, nativeBytes, objectBytes, totalBytes } = await member.measure();
    const chargedBytes = totalBytes + attacker.connections * plainConnectionBytes;
    const isFull = totalBytes > capacityBytes / 3;
    return { objectBytes, nativeBytes, chargedBytes, outputBytes: attacker.outputBytes, isFull };
  };
  const warmUp = Math.min(batchLength, Math.ceil(roundLength(shape) / 4));
  const isAccepted = (await attacker.repeat(shape, warmUp)) === 0;
  let before = await measure();
  let length = roundLength(shape, before.outputBytes / warmUp);
  // Freed native memory stays resident, so longer rounds of connections would look like a leak.
  const growth = transport === 'connection' ? 1 : 2;
  let costs: Costs | null = null;
  let problem: string | null = null;
  for (let [round, excessBytes] = [1, 0]; ; round++, length *= growth) {
    let refused = 0;
    const { cpuUs, longestUs } = await member.time(async () => (refused = await attacker.repeat(shape, length)));
    // A slow member seems to accept connections that it is about to close. At a limit, earlier ones are still open.
    const hasMetLimit = refused > length / 2 && (transport !== 'connection' || attacker.connections > length);
    // Growth that only a limit has ended counts too.
    if (costs !== null && round > minRounds && isAccepted && hasMetLimit) return { costs, problem, isMemberFull: true };
    const after = await measure();
    // Parsers live outside V8. So does LevelDB, whose buffers would drown the small charges of other shapes.
    const native =
      transport === 'connection' ? Math.max(0, after.nativeBytes - before.nativeBytes - nativeNoiseBytes) : 0;
    const retained = after.objectBytes - before.objectBytes + native;
    const charged = Math.max(0, after.chargedBytes - before.chargedBytes);
    costs = {
      memory: retained / Math.max(charged, noiseBytes),
      cpu: cpuUs / length / Math.max(1, bytes / 1_024),
      step: longestUs / 1_000,
      output: (after.outputBytes - before.outputBytes) / length,
    };
    if (costs.memory <= maxBytesPerChargedByte) return { costs, problem: null, isMemberFull: after.isFull };
    problem = `each request retains ${Math.round(retained / length)} bytes and is charged ${Math.round(charged / length)}`;
    // Garbage raises the native memory for several rounds too, so only growth in all rounds is a leak there.
    excessBytes += retained - native - maxBytesPerChargedByte * charged;
    const isDecided = excessBytes > maxUnchargedBytes || (after.isFull && native === 0);
    if (round === maxRounds || (round >= minRounds && isDecided)) return { costs, problem, isMemberFull: true };
    before = after;
  }
}
