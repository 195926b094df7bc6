// The client's end of a connection, with access to each layer: TCP, TLS records and plain text.
import { createCipheriv, createHmac } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';

/** The content types of TLS records (RFC 8446 §5.1). */
export const recordTypes = { changeCipherSpec: 20, alert: 21, handshake: 22, data: 23 } as const;

/** Each `yield` lets the member take one turn of its event loop. */
export type Turns = Generator<undefined, void>;

const maxRecordBytes = 16_384;
const tagBytes = 16;
const keyUpdateType = 24;
const maxWaitTurns = 24;

export class Connection {
  readonly tcp: Socket;
  tls: TLSSocket | null = null;
  /** Changes the next write to TCP. */
  damage: ((bytes: Buffer) => Buffer) | null = null;
  /** Plain text for the next `flush`. The member parses it in one piece. */
  #pending: Buffer[] = [];
  /** The traffic secret of TLS 1.3. Node.js cannot send arbitrary records, so this class encrypts them itself. */
  #secret: Buffer | null = null;
  #records = 0;
  #isSecure = false;

  constructor(port: number, localAddress: string) {
    this.tcp = connect({ host: '127.0.0.1', port, localAddress, noDelay: true, allowHalfOpen: true });
    this.tcp.on('error', () => {}).resume();
  }

  get isOver(): boolean {
    return this.tcp.destroyed || this.tcp.readableEnded;
  }

  /** Sends the ClientHello. The rest of the handshake follows by itself. */
  startTls(options: ConnectionOptions): void {
    const socket = new Duplex({
      read: () => {},
      write: (chunk: Buffer, _encoding, done) => {
        if (chunk.length > 0) this.write(chunk);
        done();
      },
    });
    const tls = connectTls({ ...options, socket, rejectUnauthorized: false });
    this.tls = tls.on('error', () => {}).resume();
    tls.once('secureConnect', () => (this.#isSecure = true));
    tls.on('keylog', (line) => {
      const [label, , secret = ''] = line.toString().trim().split(' ');
      if (label === 'CLIENT_TRAFFIC_SECRET_0') this.#secret = Buffer.from(secret, 'hex');
    });
    // Responses are only counted.
    this.tcp.on('data', (chunk) => this.#isSecure || tls.destroyed || socket.push(chunk));
  }

  *finishHandshake(): Turns {
    yield* this.#waitUntil(() => this.#isSecure);
    // The last flight of the client can follow its event.
    yield;
  }

  *awaitResponse(): Turns {
    const { bytesRead } = this.tcp;
    yield* this.#waitUntil(() => this.tcp.bytesRead > bytesRead);
  }

  *#waitUntil(isDone: () => boolean): Turns {
    for (let i = 0; i < maxWaitTurns && !isDone() && !this.isOver; i++) yield;
  }

  send(plainText: Buffer): void {
    this.#pending.push(plainText);
  }

  flush(): void {
    const bytes = Buffer.concat(this.#pending.splice(0));
    if (bytes.length === 0) return;
    if (this.tls === null) this.write(bytes);
    else if (this.#secret === null) this.tls.write(bytes);
    else {
      for (let at = 0; at < bytes.length; at += maxRecordBytes)
        this.sendRecord(recordTypes.data, bytes.subarray(at, at + maxRecordBytes));
    }
  }

  /** The record is encrypted only after a handshake of TLS 1.3 (RFC 8446 §5.2). */
  sendRecord(type: number, content: Buffer): void {
    const secret = this.#secret;
    if (secret === null) return this.write(plainRecord(type, content));
    const nonce = expand(secret, 'iv', 12);
    nonce.writeInt32BE(nonce.readInt32BE(8) ^ this.#records++, 8);
    const head = recordHead(recordTypes.data, content.length + 1 + tagBytes);
    const cipher = createCipheriv('aes-256-gcm', expand(secret, 'key', 32), nonce).setAAD(head);
    const sealed = [cipher.update(content), cipher.update(Buffer.of(type)), cipher.final(), cipher.getAuthTag()];
    this.write(Buffer.concat([head, ...sealed]));
  }

  /** With `isMutual`, the member must update its key too (RFC 8446 §4.6.3). */
  updateKey(isMutual: boolean): void {
    this.sendRecord(recordTypes.handshake, Buffer.of(keyUpdateType, 0, 0, 1, Number(isMutual)));
    this.#secret &&= expand(this.#secret, 'traffic upd', this.#secret.length);
    this.#records = 0;
  }

  renegotiate(): void {
    if (this.#isSecure && this.#secret === null) this.tls?.renegotiate({}, () => {});
  }

  write(bytes: Buffer): void {
    const damaged = this.damage?.(bytes) ?? bytes;
    this.damage = null;
    if (this.tcp.writable) this.tcp.write(damaged);
  }

  reset(): void {
    // libuv cannot reset a socket that it is shutting down.
    if (this.tcp.writable && !this.tcp.connecting) this.tcp.resetAndDestroy();
    else this.tcp.destroy();
    this.tls?.destroy();
  }
}

export function plainRecord(type: number, content: Buffer): Buffer {
  return Buffer.concat([recordHead(type, content.length), content]);
}

function recordHead(type: number, length: number): Buffer {
  return Buffer.of(type, 3, 3, length >> 8, length);
}

/** HKDF-Expand-Label for TLS_AES_256_GCM_SHA384, which Node.js prefers (RFC 8446 §7.1). */
function expand(secret: Buffer, label: string, length: number): Buffer {
  const name = Buffer.from(`tls13 ${label}`);
  const info = Buffer.of(0, length, name.length, ...name, 0, 1);
  return createHmac('sha384', secret).update(info).digest().subarray(0, length);
}
