import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { clientAdmission } from '../../testing/admission.ts';
import { RecordStream } from './record-stream.ts';

const record = Buffer.from([0x17, 3, 3, 0, 2, 0xaa, 0xbb]);

/** Writes two and a half records, then the remainder, and returns the lengths of the emitted chunks. */
async function chunkLengths(prepare: (records: RecordStream) => void): Promise<number[]> {
  // Like a half-open socket, it does not close when its input ends.
  const socket = new PassThrough({ autoDestroy: false });
  const records = new RecordStream(socket as unknown as Socket, clientAdmission(), Buffer.alloc(0), 0);
  records.secured();
  prepare(records);
  const lengths: number[] = [];
  records.on('data', (chunk: Buffer) => {
    if (lengths.push(chunk.length) === 1) socket.end(record.subarray(3));
  });
  socket.write(Buffer.concat([record, record, record.subarray(0, 3)]));
  await until(() => records.readableEnded);
  return lengths;
}

test('input is passed on one whole record at a time', async () => {
  assert.deepEqual(await chunkLengths(() => {}), [7, 7, 7]);
});

test('trusted input is passed on as it arrives', async () => {
  assert.deepEqual(await chunkLengths((records) => records.trust()), [17, 4]);
});

test("a member's connection does not compete with clients for the input pool", async () => {
  const admission = clientAdmission();
  const socket = new PassThrough();
  const records = new RecordStream(socket as unknown as Socket, admission, Buffer.alloc(0), 0);
  records.secured();
  records.trust();
  socket.write(Buffer.alloc(1_000_000));
  await until(() => socket.isPaused());
  assert.equal(admission.pools.input.used, 0);
});
