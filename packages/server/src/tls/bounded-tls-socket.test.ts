import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { clientAdmission } from '../../testing/admission.ts';
import { bounds } from '../bounds.ts';
import { BoundedTlsSocket } from './bounded-tls-socket.ts';
import { createSelfSigned } from './certificates.ts';

/** Application data that no key decrypts. OpenSSL responds with an alert. */
const badRecord = Buffer.concat([Buffer.of(23, 3, 3, 0, 32), Buffer.alloc(32)]);

function streamTo(other: () => Duplex): Duplex {
  return new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) =>
      setImmediate(() => {
        other().push(chunk);
        done();
      }),
  });
}

async function connectPair() {
  const near: Duplex = streamTo(() => far);
  const far: Duplex = streamTo(() => near);
  const pool = clientAdmission().pools.tlsBuffers;
  const options = { isServer: true, ...(await createSelfSigned('test')) };
  const server = new BoundedTlsSocket(near, options, pool.open({ client: 'a', connection: 1 })).resume();
  const client = connect({ socket: far, rejectUnauthorized: false }).resume();
  await once(server, 'secure');
  return { client, near, pool, server };
}

test('large output is encrypted in large pieces if a pool has room for their buffer', async (context) => {
  const { pool, server } = await connectPair();
  const encrypt = context.mock.method(Socket.prototype, '_write').mock;
  const countPieces = async (bytes: number): Promise<number> => {
    encrypt.resetCalls();
    await new Promise((resolve) => server.write(Buffer.alloc(bytes), resolve));
    return encrypt.calls.filter((call) => call.this === server).length;
  };
  assert.deepEqual([await countPieces(50_000), pool.used], [2, 0]);
  const others = pool.open({ client: 'b', connection: 1 });
  others.add(pool.limits.total);
  assert.equal(await countPieces(2 ** 20), 33);
  others.close();
  assert.deepEqual([await countPieces(2 ** 20), pool.used], [5, 2 * bounds.maxOutputPieceBytes]);
  await once(server.destroy(), 'close');
  assert.equal(pool.used, 0);
});

test('writes that end before, at and after the end of a piece arrive whole and in order', async () => {
  const { client, server } = await connectPair();
  const { maxOutputPieceBytes: max, minOutputPieceBytes: min } = bounds;
  const batches = [[4, min - 5], [4, min - 4], [4, min - 3], [4, min, 7], [min + 1], [10, max], [2 * max, 1]];
  const sent: Buffer[] = [];
  const received = buffer(client.pause());
  for (const lengths of batches) {
    const chunks = lengths.map((length) => randomBytes(length));
    sent.push(...chunks);
    server.cork();
    const writes = chunks.map(async (chunk) => new Promise((resolve) => server.write(chunk, resolve)));
    server.uncork();
    await Promise.all(writes);
  }
  server.end();
  assert.ok((await received).equals(Buffer.concat(sent)), 'the client has received other bytes');
});

test('a bad record that arrives during an empty write fails only its connection', async () => {
  const { client, near, server } = await connectPair();
  await new Promise((resolve) => server.write('response', resolve));
  server.write('');
  near.push(badRecord);
  const [error] = await once(client, 'error');
  assert.match(String(error), /bad record mac/);
  server.destroy();
});
