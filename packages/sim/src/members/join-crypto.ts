import { createHash } from 'node:crypto';
import { fakeSignatures } from '@conclave/member/in-memory';
import type { JoinCrypto } from '@conclave/protocol';

/** The functions with which simulated members check a join secret. */
export const joinCrypto: JoinCrypto = {
  hash: (bytes) => createHash('sha256').update(bytes).digest(),
  joinKeys: fakeSignatures('').joinKeys,
};
