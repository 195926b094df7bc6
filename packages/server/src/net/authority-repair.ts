// etcdctl and clientv3 up to 3.4 open a connection for each Maintenance call, and send the endpoint's whole URL as its
// `:authority`. Node.js resets such a stream, and has no option to allow it. Nothing here reads that header.

import { frameHeaderBytes, frameTypes, prefaceBytes } from './header-block-meter.ts';

/** Go's first request starts within about 100 bytes. */
const maxSearchedBytes = 512;
/** In HPACK (RFC 7541), Go sends `:method` and `:scheme` by index, and then `:path` and `:authority` as literals. */
const hpack = { post: 0x83, paths: [0x44, 0x45], authority: 0x41, lengthMask: 0x7f };
const filler = 'x';

/**
 * Overwrites the `:authority` of a Go client's first request with a valid name.
 *
 * The name has as many letters as the original has compressed bytes. The frame therefore keeps its length, and the
 * member's table of headers evicts nothing that the client still refers to.
 */
export class AuthorityRepair {
  /** A copy of the input so far, or `null` once the search is over. */
  #start: Buffer | null = Buffer.alloc(0);

  /** Changes the next piece of a connection's input in place. */
  apply(piece: Buffer): void {
    if (this.#start === null) return;
    const offset = this.#start.length;
    const start = Buffer.concat([this.#start, piece.subarray(0, maxSearchedBytes - offset)]);
    this.#start = start.length < maxSearchedBytes ? start : null;
    const at = findAuthority(start);
    if (at === null) return;
    const length = (start[at] as number) & hpack.lengthMask;
    if (at >= offset) piece[at - offset] = length;
    piece.subarray(Math.max(0, at + 1 - offset), Math.max(0, at + 1 + length - offset)).fill(filler);
    if (at + length < start.length) this.#start = null;
  }
}

/** Returns the offset of the value's length, or `null` if it has not arrived or the request has another layout. */
function findAuthority(input: Buffer): number | null {
  let frame = prefaceBytes;
  while (frame + frameHeaderBytes <= input.length && input[frame + 3] !== frameTypes.headers) {
    frame += frameHeaderBytes + input.readUIntBE(frame, 3);
  }
  const block = frame + frameHeaderBytes;
  const [method, , path = 0, pathLength = 0] = input.subarray(block);
  if (method !== hpack.post || !hpack.paths.includes(path) || !isShort(pathLength)) return null;
  const field = block + 4 + (pathLength & hpack.lengthMask);
  return input[field] === hpack.authority && isShort(input[field + 1]) ? field + 1 : null;
}

/** Returns whether this byte holds a whole length. */
function isShort(length: number | undefined): boolean {
  return length !== undefined && (length & hpack.lengthMask) < hpack.lengthMask;
}
