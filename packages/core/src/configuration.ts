import { assert } from './assertion.ts';
import type { Configuration, MemberId } from './types.ts';

/** The payload of a Configuration entry. It holds the complete configuration, not a delta. */
export interface ConfigurationData {
  readonly configuration: Configuration;
  /**
   * Opaque driver data that takes effect atomically with the change, such as member addresses. Empty in the entry that
   * leaves a joint configuration.
   */
  readonly context: Uint8Array;
}

export const noContext: Uint8Array = new Uint8Array(0);

/** The configuration of a joining member, which waits for a leader to contact it. */
export const emptyConfiguration: Configuration = configurationOf([]);

/** Returns a non-joint configuration without learners or lease reads. */
export function configurationOf(voters: readonly MemberId[]): Configuration {
  return { voters: sorted(voters), votersOutgoing: [], learners: [], learnersNext: [], leaseReads: false };
}

export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

export function isVoter(configuration: Configuration, member: MemberId): boolean {
  return configuration.voters.includes(member) || configuration.votersOutgoing.includes(member);
}

/** Returns the union of incoming and outgoing voters. */
export function votersOf(configuration: Configuration): MemberId[] {
  return [...new Set([...configuration.voters, ...configuration.votersOutgoing])];
}

/** Returns all voters and learners, without duplicates. */
export function membersOf(configuration: Configuration): MemberId[] {
  return [...new Set([...votersOf(configuration), ...configuration.learners, ...configuration.learnersNext])];
}

export function sorted(members: readonly MemberId[]): MemberId[] {
  return members.toSorted((a, b) => a - b);
}

// Payload format on disk and on the wire, big endian. Any change requires a new version.
//
//     version u8: 1 | flags u8: bit 0 lease reads
//     voters, outgoing voters, learners, next learners: each count u16, then a u32 for each member
//     context: the remaining bytes
//
// The entry's checksum covers the payload.
const version = 1;
const leaseReadsFlag = 1;
const listsOffset = 2;

export function encodeConfiguration({ configuration, context }: ConfigurationData): Uint8Array {
  const { voters, votersOutgoing, learners, learnersNext } = configuration;
  const lists = [voters, votersOutgoing, learners, learnersNext];
  const headerBytes = lists.reduce((bytes, list) => bytes + 2 + 4 * list.length, listsOffset);
  const data = new Uint8Array(headerBytes + context.byteLength);
  const view = new DataView(data.buffer);
  view.setUint8(0, version);
  view.setUint8(1, configuration.leaseReads ? leaseReadsFlag : 0);
  let offset = listsOffset;
  for (const list of lists) {
    view.setUint16(offset, list.length);
    offset += 2;
    for (const member of list) {
      view.setUint32(offset, member);
      offset += 4;
    }
  }
  data.set(context, offset);
  return data;
}

/** Decodes a payload. Throws on anything unknown, because members must never disagree about who the voters are. */
export function decodeConfiguration(data: Uint8Array): ConfigurationData {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  assert(data.byteLength > listsOffset, `configuration is too short: ${data.byteLength} bytes`);
  assert(view.getUint8(0) === version, `unsupported configuration version ${view.getUint8(0)}, expected ${version}`);
  const flags = view.getUint8(1);
  assert((flags & ~leaseReadsFlag) === 0, `unsupported configuration flags ${flags}`);
  let offset = listsOffset;
  const list = (): MemberId[] => {
    assert(offset + 2 <= data.byteLength, 'configuration is truncated');
    const count = view.getUint16(offset);
    offset += 2;
    assert(offset + 4 * count <= data.byteLength, 'configuration is truncated');
    const members = Array.from({ length: count }, (_, i) => view.getUint32(offset + 4 * i) as MemberId);
    offset += 4 * count;
    return members;
  };
  const [voters, votersOutgoing, learners, learnersNext] = [list(), list(), list(), list()];
  const configuration = { voters, votersOutgoing, learners, learnersNext, leaseReads: flags === leaseReadsFlag };
  return { configuration, context: data.subarray(offset) };
}
