// Signs fences with the member's key, and publishes the keys that verify them (docs/guides/fencing.md).
import type { Environment, FenceClaims, Member } from '@conclave/member';
import { wireLimits } from '@conclave/protocol';
import type { JWK } from 'jose';
import { SignJWT } from 'jose/jwt/sign';
import { LRUCache } from 'lru-cache';
import { type MemberKey, toJwk } from './peers/member-key.ts';

const alg = 'ES256';
/** Keeps a proof from being mistaken for another kind of JWT (RFC 8725 §3.11). */
const typ = 'conclave-fence+jwt';

/** Signatures run one at a time, because they share the thread pool with the writes to the log. */
export function createFenceSigner({ privateKey, publicKey }: MemberKey): Environment['signFence'] {
  const sign = async (claims: FenceClaims): Promise<string> =>
    new SignJWT({ ...claims }).setProtectedHeader({ alg, typ, kid: publicKey }).sign(privateKey);
  let last: Promise<unknown> = Promise.resolve();
  return async (claims) => {
    const signed = last.then(async () => sign(claims));
    last = signed.catch(() => {});
    return signed;
  };
}

/** Anyone can request the keys, so each point is decompressed only once. */
const jwks = new LRUCache<string, JWK>({
  max: wireLimits.maxMembers,
  memoMethod: (kid) => ({ ...toJwk(kid), kid, alg, use: 'sig' }),
});

/** Returns the members' keys as a JWK Set (RFC 7517), or `null` if this member has no usable member table. */
export function fenceKeys({ keys, unready }: Member): { readonly keys: readonly JWK[] } | null {
  return unready !== null || keys.size === 0 ? null : { keys: [...keys.values()].map((key) => jwks.memo(key)) };
}
