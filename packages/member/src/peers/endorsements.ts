// Chains of signatures that prove a member's key to a peer that missed its enrollment (docs/decisions/member-keys.md).
// Each endorsement covers the signer of the next one, and the last one covers the member that presents the chain.
import type { MemberId } from '@conclave/core';
import { type Endorsement, limits } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import { type FrameReader, FrameWriter, PeerProtocolError } from './wire.ts';

type Subject = Pick<Endorsement, 'member' | 'key'>;

/** Returns the chain for `subject`: this member's own chain, extended by its signature. */
export function endorse(
  { settings, sign }: MemberContext,
  ownChain: readonly Endorsement[],
  subject: Subject,
): Endorsement[] {
  const signature = sign(endorsementMessage(settings.clusterId, subject));
  return [...ownChain, { member: settings.id, key: settings.key, signature }].slice(-limits.maxEndorsements);
}

/**
 * Returns the signers that lead from a known key to `subject`, or `null` if the chain proves nothing.
 *
 * Verification starts at the last known signer and stops at the first bad signature. A member that is up to date
 * therefore verifies at most one signature for a stranger.
 */
export function verifyChain(
  { settings, verify }: Pick<MemberContext, 'verify'> & { readonly settings: { readonly clusterId: string } },
  chain: readonly Endorsement[],
  subject: Subject,
  members: { keyOf(member: MemberId): string | null; isRemoved(member: MemberId): boolean },
): MemberId[] | null {
  const start = chain.findLastIndex(({ member }) => members.keyOf(member as MemberId) !== null);
  const anchor = chain[start];
  if (anchor === undefined) return null;
  if (anchor.key !== members.keyOf(anchor.member as MemberId)) return null;
  const path = chain.slice(start);
  const signers = path.map(({ member }) => member as MemberId);
  if (signers.some((signer) => members.isRemoved(signer))) return null;
  const isValid = path.every(({ key, signature }, i) =>
    verify(key, endorsementMessage(settings.clusterId, path[i + 1] ?? subject), signature),
  );
  return isValid ? signers : null;
}

/** Returns the bytes to sign. They start with a zero, unlike the TLS messages and JWTs that the same key signs. */
export function endorsementMessage(clusterId: string, { key, member }: Subject): Uint8Array {
  const message = new FrameWriter();
  message.string('conclave endorsement');
  message.string(clusterId);
  message.number(member);
  message.string(key);
  return message.take();
}

export function writeEndorsements(writer: FrameWriter, chain: readonly Endorsement[]): void {
  writer.count(chain.length);
  for (const { key, member, signature } of chain) {
    writer.number(member);
    writer.string(key);
    writer.bytes(signature);
  }
}

export function readEndorsements(reader: FrameReader): Endorsement[] {
  const length = reader.count(1);
  if (length > limits.maxEndorsements) {
    throw new PeerProtocolError(`expected at most ${limits.maxEndorsements} endorsements, got ${length}`);
  }
  return Array.from({ length }, () => ({
    member: reader.number(),
    key: reader.string(),
    signature: reader.bytes().slice(),
  }));
}
