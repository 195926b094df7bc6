// Signed fences in an HTTP service. Pass the result of `verifyProofs` to `fenced` as its `verify` option.
import { createRemoteJWKSet, errors, jwtVerify } from 'jose';

export interface ProofPolicy {
  /** The cluster's `/v1/fence-keys`. Use HTTPS: anyone who can change the response can sign fences. */
  readonly keysUrl: string;
  /** The cluster ID, without the `~` suffix that a restore adds. */
  readonly issuer: string;
  /** This service's name, which clients pass to `lock.proof()`. */
  readonly audience: string;
}

/** Returns a function that resolves to a proof's fence, or to `null` unless the proof is valid for this lock. */
export function verifyProofs(policy: ProofPolicy): (proof: string, lock: string) => Promise<number | null> {
  const { audience, issuer, keysUrl } = policy;
  // The keys are fetched again after ten minutes, or when a proof names an unknown one.
  const keys = createRemoteJWKSet(new URL(keysUrl), { cooldownDuration: 1_000 });
  const expected = { algorithms: ['ES256'], typ: 'conclave-fence+jwt', issuer, audience };
  return async (proof, lock) => {
    try {
      const { payload } = await jwtVerify<{ lock: string; mode: string; fence: number }>(proof, keys, expected);
      // All locks draw their fences from one counter, so a client could get a higher one from a lock of its own.
      if (payload.lock !== `lock:${lock}`) return null;
      return payload.mode === 'exclusive' ? payload.fence : null;
    } catch (error) {
      // A failure to fetch the keys says nothing about the proof.
      const isUnavailable = !(error instanceof errors.JOSEError) || /GENERIC|JWKS_(TIMEOUT|INVALID)/.test(error.code);
      if (isUnavailable) throw error;
      return null;
    }
  };
}
