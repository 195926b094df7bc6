export const prefaceBytes = 24;
export const frameHeaderBytes = 9;
export const frameTypes = { headers: 1, continuation: 9 };
const endHeaders = 0x4;
const streamIdMask = 0x7fff_ffff;

/**
 * Follows the frames of an HTTP/2 connection (RFC 9113 §4.1), to tell how much of a header block has arrived.
 * `node:http2` keeps a block until it is complete, and emits nothing before that.
 */
export class HeaderBlockMeter {
  readonly #frameHeader = Buffer.alloc(frameHeaderBytes);
  #frameHeaderLength = 0;
  /** Payload bytes of the current frame that have not arrived yet. */
  #missingBytes = prefaceBytes;
  #isInBlock = false;
  #endsBlock = false;
  #blockBytes = 0;
  #lastStreamId = 0;
  #hasTrailers = false;

  /** Whether any header block so far was not the start of a new stream. */
  get hasTrailers(): boolean {
    return this.#hasTrailers;
  }

  /** The encoded size of the unfinished header block so far, or 0 if there is none. */
  get bytes(): number {
    return this.#blockBytes;
  }

  /** Takes the next piece of the connection's input. */
  read(piece: Uint8Array): void {
    for (let at = 0; at < piece.length;) {
      const payloadBytes = Math.min(this.#missingBytes, piece.length - at);
      if (payloadBytes === 0) this.#readFrameHeader(piece[at++] as number);
      at += payloadBytes;
      this.#missingBytes -= payloadBytes;
      if (this.#isInBlock) this.#blockBytes += payloadBytes;
      if (this.#endsBlock && this.#missingBytes === 0) this.#blockBytes = 0;
    }
  }

  #readFrameHeader(byte: number): void {
    const header = this.#frameHeader;
    header[this.#frameHeaderLength++] = byte;
    if (this.#frameHeaderLength < frameHeaderBytes) return;
    this.#frameHeaderLength = 0;
    this.#missingBytes = header.readUIntBE(0, 3);
    this.#isInBlock = header[3] === frameTypes.headers || header[3] === frameTypes.continuation;
    this.#endsBlock = this.#isInBlock && (header.readUInt8(4) & endHeaders) !== 0;
    if (header[3] !== frameTypes.headers) return;
    const streamId = header.readUInt32BE(5) & streamIdMask;
    if (streamId <= this.#lastStreamId) this.#hasTrailers = true;
    else this.#lastStreamId = streamId;
  }
}
