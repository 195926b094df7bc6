// The key pair that identifies a member for its whole life (docs/decisions/member-keys.md).
import { createPrivateKey, ECDH, type KeyObject, sign, verify, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceDataFile } from '@conclave/files/output';
import { exists, keyFileName, type Storage, StorageError } from '@conclave/storage';
import { createSelfSigned, type KeyedCertificate } from '../tls/certificates.ts';

export interface MemberKey {
  /** The public key as the member table records it. */
  readonly publicKey: string;
  readonly privateKey: KeyObject;
  readonly certificate: KeyedCertificate;
}

const curve = 'prime256v1';
/** The DER encoding of a P-256 key up to its point (RFC 5480 §2). */
const keyPrefix = Buffer.from('3059301306072a8648ce3d020106082a8648ce3d030107034200', 'hex');
const dsaEncoding = 'ieee-p1363';

/** Returns whether the member has voted or admitted a peer. Until then, it is not part of a working cluster. */
export function hasParticipated({ log }: Storage): boolean {
  return log.peerStores.size > 0 || log.recovered.hardState.vote !== null;
}

/** Reads the key in an open data directory, creating it on first start. Rejects with StorageError if it is lost. */
export async function openMemberKey(directory: string, storage: Storage): Promise<MemberKey> {
  if (!(await exists(join(directory, keyFileName)))) {
    if (hasParticipated(storage)) throw unusableKey('is missing');
    await createKeyFile(directory);
  }
  return readMemberKey(directory);
}

/** Returns why the key file would prevent the member's next start, or `null`. */
export async function findKeyDamage(directory: string): Promise<string | null> {
  if (!(await exists(join(directory, keyFileName)))) return unusableKey('is missing').found;
  try {
    await readMemberKey(directory);
    return null;
  } catch (error) {
    if (error instanceof StorageError) return error.found;
    throw error;
  }
}

/** Resolves to `null` if the file is missing or damaged. */
export async function findMemberKey(directory: string): Promise<MemberKey | null> {
  return readMemberKey(directory).catch(() => null);
}

/** Rejects with StorageError if the file is damaged. */
async function readMemberKey(directory: string): Promise<MemberKey> {
  const pem = await readFile(join(directory, keyFileName), 'utf8');
  try {
    const certificate = new X509Certificate(pem);
    const privateKey = createPrivateKey(pem);
    const publicKey = encodePublicKey(certificate);
    if (publicKey === null || !certificate.checkPrivateKey(privateKey)) throw new Error('not a P-256 key pair');
    return { publicKey, privateKey, certificate: { cert: pem, key: pem } };
  } catch (error) {
    throw unusableKey('is damaged', { cause: error });
  }
}

function unusableKey(problem: string, options?: ErrorOptions): StorageError {
  return new StorageError(
    'corrupt',
    `The file ${keyFileName} ${problem}, and the cluster accepts no other key for this member`,
    options,
  );
}

/** The key must be durable before any peer sees it, because a recorded key cannot be changed. */
async function createKeyFile(directory: string): Promise<void> {
  const { cert, key } = await createSelfSigned('conclave member');
  await replaceDataFile(join(directory, keyFileName), key + cert);
}

/** Returns the compressed point (SEC 1) in base64url, or `null` if the certificate has no P-256 key. */
export function encodePublicKey(certificate: X509Certificate | null): string | null {
  try {
    // The prefix includes the length, so it also rules out the point at infinity.
    const der = certificate?.publicKey.export({ type: 'spki', format: 'der' });
    if (der?.subarray(0, keyPrefix.length).equals(keyPrefix) !== true) return null;
    return ECDH.convertKey(der.subarray(keyPrefix.length), curve, undefined, 'base64url', 'compressed');
  } catch {
    return null;
  }
}

/** Returns an ECDSA signature of 64 bytes. */
export function signAsMember({ privateKey }: MemberKey, message: Uint8Array): Uint8Array {
  return sign('sha256', message, { key: privateKey, dsaEncoding });
}

/** Checks a result of `signAsMember`. Returns false if the key or the signature is malformed. */
export function verifyMemberSignature(publicKey: string, message: Uint8Array, signature: Uint8Array): boolean {
  try {
    return verify('sha256', message, { key: toJwk(publicKey), format: 'jwk', dsaEncoding }, signature);
  } catch {
    return false;
  }
}

/** Converts the result of `encodePublicKey` to a JSON Web Key. */
export function toJwk(publicKey: string): Readonly<Record<'kty' | 'crv' | 'x' | 'y', string>> {
  // The uncompressed form is one tag byte and two coordinates of 32 bytes.
  const point = ECDH.convertKey(publicKey, curve, 'base64url') as Buffer;
  return { kty: 'EC', crv: 'P-256', x: point.toString('base64url', 1, 33), y: point.toString('base64url', 33) };
}
