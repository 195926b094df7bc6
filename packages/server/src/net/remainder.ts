const emptyBuffer = Buffer.alloc(0);

/**
 * Returns the input from `start` on, for a connection to keep. A short remainder is copied, because a view of even no
 * bytes keeps a whole read in memory, and the pool `input` counts only its length.
 */
export function remainder(input: Buffer, start: number): Buffer {
  if (start >= input.length) return emptyBuffer;
  const view = input.subarray(start);
  return view.length * 4 < view.buffer.byteLength ? Buffer.from(new Uint8Array(view).buffer) : view;
}
