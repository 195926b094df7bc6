// Encrypts and decrypts single secrets. age is loaded on demand, and its errors are dropped because they quote keys.
import { ConclaveError } from '@conclave/client';
import { withoutByteOrderMark } from '@conclave/formats';
import { sha256 } from '@noble/hashes/sha2.js';

/** The place of a secret. It is encrypted together with the value, so that ciphertext is useless anywhere else. */
export interface SecretField {
  /** The whole key of the document. */
  readonly key: string;
  /** A JSON Pointer. */
  readonly path: string;
}

/** Returns the value of an encrypted field. Its errors never quote a secret. */
export type Decrypt = (field: SecretField, encrypted: string) => Promise<string>;

/** The ciphertext reveals the length of a secret only in steps of this size. */
const paddingBytes = 64;

const bech32Digits = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const bech32Generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
/** The prefix `age`, expanded for the checksum. */
const bech32Prefix = [3, 3, 3, 0, 1, 7, 5];

/** Returns whether a text is an X25519 public key of age. Its checksum (BIP 173) catches a mistyped one. */
export function isRecipient(text: string): boolean {
  if (!/^age1[02-9ac-hj-np-z]{58}$/.test(text)) return false;
  let checksum = 1;
  for (const digit of [...bech32Prefix, ...Array.from(text.slice('age1'.length), (one) => bech32Digits.indexOf(one))]) {
    const top = checksum >> 25;
    checksum = ((checksum & 0x1ff_ffff) << 5) ^ digit;
    for (const [bit, term] of bech32Generator.entries()) if ((top >> bit) & 1) checksum ^= term;
  }
  return checksum === 1;
}

/** Returns whether a secret says that it was encrypted for exactly these recipients. Only a key could prove it. */
export function isEncryptedFor(encrypted: string, recipients: readonly string[]): boolean {
  return encrypted.startsWith(prefixFor(recipients));
}

/** Returns whether a secret says that it was encrypted for this field. */
export function belongsTo(encrypted: string, field: SecretField): boolean {
  return encrypted.includes(`${hashOfField(field)}:`);
}

/** Returns how many recipients the header of a secret has room for. Each takes at least two lines. */
export function countRecipients(encrypted: string): number {
  const base64 = encrypted.slice(encrypted.lastIndexOf(':') + 1).replaceAll('=', '');
  // `atob` would throw for a text that was cut off.
  const [header = ''] = atob(base64.slice(0, base64.length - (base64.length % 4))).split('\n--- ', 1);
  return Math.floor(header.split('\n').length / 2);
}

function prefixFor(recipients: readonly string[]): string {
  return `age:v1:${shortHash([...new Set(recipients)].toSorted())}`;
}

export function hashOfField({ key, path }: SecretField): string {
  return shortHash([key, path]);
}

function shortHash(lines: readonly string[]): string {
  return sha256(new TextEncoder().encode(lines.join('\n')))
    .subarray(0, 4)
    .toHex();
}

export async function encryptSecret(
  { key, path }: SecretField,
  value: string,
  recipients: readonly string[],
): Promise<string> {
  // age would produce a file that nobody can read.
  if (recipients.length === 0) throw invalid(`the policy of ${key} has no recipients to encrypt for`);
  const { Encrypter } = await import('age-encryption');
  const encrypter = new Encrypter();
  for (const [index, recipient] of recipients.entries()) {
    try {
      encrypter.addRecipient(recipient);
    } catch {
      throw invalid(`recipient ${index + 1} of ${key} is not a valid age public key`);
    }
  }
  const json = new TextEncoder().encode(JSON.stringify({ key, path, value }));
  const padded = new Uint8Array(Math.ceil(json.length / paddingBytes) * paddingBytes).fill(' '.charCodeAt(0));
  padded.set(json);
  const file = await encrypter.encrypt(padded);
  return `${prefixFor(recipients)}${hashOfField({ key, path })}:${file.toBase64()}`;
}

/** The part of age's `Decrypter` that we use. Its own declarations would require a newer TypeScript of our users. */
export interface Decrypter {
  decrypt(file: Uint8Array, format: 'text'): Promise<string>;
  decrypt(file: ReadableStream<Uint8Array>): Promise<ReadableStream<Uint8Array>>;
}

/** `identity` is the content of one or more key files from `age-keygen`. Any of its keys may match. */
export async function createDecrypter(identity: string): Promise<Decrypter> {
  const decrypter = new (await import('age-encryption')).Decrypter();
  const lines = identity.split(/\r\n?|\n/).map((line) => line.replace(/#.*/s, '').trim());
  if (lines.join('') === '') throw invalid('the identity has no private key');
  for (const [index, line] of lines.entries()) {
    try {
      if (line !== '') decrypter.addIdentity(line);
    } catch {
      throw invalid(`line ${index + 1} of the identity must be a private key of the form AGE-SECRET-KEY-1…`);
    }
  }
  return decrypter;
}

/** Returns a function that decrypts secret fields with the keys in `identity`. */
export async function createDecrypt(identity: string): Promise<Decrypt> {
  const decrypter = await createDecrypter(identity);
  const open = async (encrypted: string): Promise<Partial<SecretField> & { readonly value?: unknown }> => {
    const file = Uint8Array.fromBase64(encrypted.slice(encrypted.lastIndexOf(':') + 1));
    return { ...JSON.parse(await decrypter.decrypt(file, 'text')) };
  };
  return async (field, encrypted) => {
    const secret = `the secret ${field.path || '(all)'} of ${field.key}`;
    const { key, path, value } = await open(encrypted).catch(() => {
      throw invalid(`${secret} is damaged, or was not encrypted for this identity`);
    });
    if (key === field.key && path === field.path && typeof value === 'string') return withoutByteOrderMark(value);
    throw invalid(`${secret} was encrypted for another field, document or namespace: set it again`);
  };
}

function invalid(message: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', message);
}
