// A bump allocator for small encodings. In V8, allocating a typed array of more than 64 bytes takes about a
// microsecond, which is more than encoding a request.
//
// One live slice retains its whole slab. Use it only for data that is released at about the same time, such as
// in-flight requests or adjacent log entries.

const slabLength = 65_536;
/** Above this size, copying costs more than allocating, so the slab gains nothing. */
const maxSliceLength = 4_096;

let slab: Uint8Array = new Uint8Array(slabLength);
let used = 0;

/** Returns `length` zeroed bytes. The underlying `ArrayBuffer` may be shared with other slices. */
export function allocateSlice(length: number): Uint8Array {
  if (length > maxSliceLength) return new Uint8Array(length);
  if (used + length > slabLength) {
    slab = new Uint8Array(slabLength);
    used = 0;
  }
  const bytes = slab.subarray(used, used + length);
  used += length;
  return bytes;
}

export function copyToSlab(source: Uint8Array): Uint8Array {
  const copy = allocateSlice(source.length);
  copy.set(source);
  return copy;
}
