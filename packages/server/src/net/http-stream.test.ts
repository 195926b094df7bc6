import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { clientAdmission } from '../../testing/admission.ts';
import { HttpStream } from './http-stream.ts';

test('a large response reaches the connection one TLS record at a time', async (context) => {
  const pieces: Buffer[] = [];
  const transport = new Duplex({
    read: () => {},
    write: (piece: Buffer, _encoding, done) => {
      pieces.push(piece);
      setImmediate(done);
    },
  });
  const stream = new HttpStream(transport as Socket, clientAdmission());
  context.after(() => stream.destroy());
  const file = randomBytes(100_000);
  const written = new Promise((resolve) => stream.write(file, resolve));
  assert.equal(transport.writableLength, 16_384);
  await written;
  assert.deepEqual(Buffer.concat(pieces), file);
});
