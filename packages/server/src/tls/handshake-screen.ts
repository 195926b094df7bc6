// OpenSSL decodes the key of each certificate that it receives, before any callback can refuse it. If a key defines
// its own curve, that can take a second per 370 bytes, in one step. No real certificate does (RFC 5480 §2.1.1).
import { type CipherGCMTypes, createDecipheriv, createHmac } from 'node:crypto';
import type { TLSSocket } from 'node:tls';

/** A TLS record starts with its type, two version bytes and two length bytes (RFC 8446 §5.1). */
const headerBytes = 5;
const recordTypes = { changeCipherSpec: 20, handshake: 22, encrypted: 23 };
const nonceBytes = 12;
const tagBytes = 16;
/** The object identifier 1.2.840.10045.1, under which every definition of a curve names its field. */
const fieldType = Buffer.from('2a8648ce3d01', 'hex');

/** The cipher suites of TLS 1.3 that Node.js offers. */
const suites: Readonly<Record<string, { cipher: string; keyBytes: number; hash: string }>> = {
  TLS_AES_128_GCM_SHA256: { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256' },
  TLS_AES_256_GCM_SHA384: { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384' },
  TLS_CHACHA20_POLY1305_SHA256: { cipher: 'chacha20-poly1305', keyBytes: 32, hash: 'sha256' },
};

/**
 * The options of OpenSSL 3.2 against compressed certificates, which the screen could not read. Add them with `+`,
 * because `|` keeps only 32 bits.
 */
export const noCertificateCompression: number = 2 ** 33 + 2 ** 34;

export function isRecordStart([type = 0]: Buffer): boolean {
  return type >= recordTypes.changeCipherSpec && type <= recordTypes.encrypted;
}

/** Returns the end of the TLS record that starts at `offset`, or `null` if the record is incomplete. */
export function recordEnd(bytes: Buffer, offset: number): number | null {
  if (bytes.length < offset + headerBytes) return null;
  const end = offset + headerBytes + bytes.readUInt16BE(offset + 3);
  return end <= bytes.length ? end : null;
}

/** Reads the handshake that a socket receives before the socket does, to refuse certificates with their own curve. */
export class HandshakeScreen {
  readonly #socket: TLSSocket;
  /** The secret with which the other end encrypts its handshake in TLS 1.3. */
  #secret: Buffer | null = null;
  #encryptedRecords = 0;
  /** The last bytes seen, because `fieldType` can be split across records. */
  #tail: Buffer = Buffer.alloc(0);

  constructor(socket: TLSSocket, sender: 'CLIENT' | 'SERVER') {
    this.#socket = socket;
    socket.on('keylog', (line) => {
      const [label, , secret = ''] = line.toString().trim().split(' ');
      if (label === `${sender}_HANDSHAKE_TRAFFIC_SECRET`) this.#secret = Buffer.from(secret, 'hex');
    });
  }

  /**
   * Throws if the socket must not get this record. Call it for each record of the handshake, after the socket has
   * handled the one before.
   */
  check(record: Buffer): void {
    const seen = Buffer.concat([this.#tail, this.#handshakeIn(record)]);
    if (seen.includes(fieldType)) throw new Error('a certificate defines its own elliptic curve');
    this.#tail = seen.subarray(-fieldType.length);
  }

  #handshakeIn(record: Buffer): Buffer {
    if (record[0] === recordTypes.handshake) return record.subarray(headerBytes);
    if (record[0] !== recordTypes.encrypted) return Buffer.alloc(0);
    // The real type follows the content, and zeros may follow the type (RFC 8446 §5.2).
    const inner = this.#decrypt(record);
    const typeAt = inner.findLastIndex((byte) => byte !== 0);
    return inner.subarray(0, inner[typeAt] === recordTypes.handshake ? typeAt : 0);
  }

  #decrypt(record: Buffer): Buffer {
    const secret = this.#secret;
    const suite = secret === null ? undefined : suites[this.#socket.getCipher().standardName];
    if (secret === null || suite === undefined) throw new Error('the TLS handshake has a record that cannot be read');
    const nonce = expand(suite.hash, secret, 'iv', nonceBytes);
    nonce.writeInt32BE(nonce.readInt32BE(nonceBytes - 4) ^ this.#encryptedRecords++, nonceBytes - 4);
    const key = expand(suite.hash, secret, 'key', suite.keyBytes);
    // OpenSSL skips records that it takes for early data, so one that is not authentic must end the connection here.
    const decipher = createDecipheriv(suite.cipher as CipherGCMTypes, key, nonce, { authTagLength: tagBytes });
    decipher.setAAD(record.subarray(0, headerBytes)).setAuthTag(record.subarray(-tagBytes));
    return Buffer.concat([decipher.update(record.subarray(headerBytes, -tagBytes)), decipher.final()]);
  }
}

/** HKDF-Expand-Label of RFC 8446 §7.1, for at most one block and without a context. */
function expand(hash: string, secret: Buffer, label: string, bytes: number): Buffer {
  const name = Buffer.from(`tls13 ${label}`);
  const info = Buffer.concat([Buffer.of(0, bytes, name.length), name, Buffer.of(0, 1)]);
  return createHmac(hash, secret).update(info).digest().subarray(0, bytes);
}
