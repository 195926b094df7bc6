import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { EventEmitter } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { until } from '@conclave/member/testing/until.ts';
import { clientAdmission } from '../../testing/admission.ts';
import { bounds } from '../bounds.ts';
import { HttpStream } from './http-stream.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function requestWith(rawHeaders: string[]): IncomingMessage {
  return { headers: {}, rawHeaders } as IncomingMessage;
}

test('a large response reaches the connection a piece at a time', async (context) => {
  const pieces: Buffer[] = [];
  const transport = new Duplex({
    read: () => {},
    write: (piece: Buffer, _encoding, done) => {
      pieces.push(piece);
      setImmediate(done);
    },
  });
  const stream = new HttpStream(transport as Socket, clientAdmission(), () => true);
  context.after(() => stream.destroy());
  const file = randomBytes(1_000_000);
  const written = new Promise((resolve) => stream.write(file, resolve));
  assert.equal(transport.writableLength, bounds.maxOutputPieceBytes);
  await written;
  assert.deepEqual(Buffer.concat(pieces), file);
});

test('a response that is kept open has no time limit until its client stops reading', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const transport = new Duplex({ read: () => {}, write: () => {} });
  let hasRoom = false;
  const stream = new HttpStream(transport as Socket, clientAdmission(), () => hasRoom).on('error', () => {});
  await stream.waitForTurn(requestWith([]), new EventEmitter() as ServerResponse);
  assert.throws(() => stream.keepOpen(), { code: 'OVERLOADED' });
  hasRoom = true;
  stream.keepOpen();
  for (let i = 0; i < 3; i++) context.mock.timers.tick(bounds.requestTimeoutMs);
  assert.equal(stream.destroyed, false);
  stream.write('unread');
  context.mock.timers.tick(bounds.requestTimeoutMs);
  assert.equal(stream.destroyed, true);
});

test('an idle connection does not keep its last read', async (context) => {
  const transport = new Duplex({ read: () => {}, write: () => {} });
  const stream = new HttpStream(transport as Socket, clientAdmission(), () => true);
  context.after(() => stream.destroy());
  let parsedBytes = 0;
  stream.on('data', ({ length }: Buffer) => (parsedBytes += length));
  const read = new WeakRef(new ArrayBuffer(60_000));
  transport.push(Buffer.from(read.deref()!));
  await until(() => parsedBytes === 60_000);
  await nextTurn();
  collect();
  assert.equal(read.deref(), undefined);
});
