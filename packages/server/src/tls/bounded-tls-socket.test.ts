import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { clientAdmission } from '../../testing/admission.ts';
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
  assert.deepEqual([await countPieces(50_000), pool.used], [4, 0]);
  const others = pool.open({ client: 'b', connection: 1 });
  others.add(pool.limits.total);
  assert.equal(await countPieces(2 ** 20), 64);
  others.close();
  assert.deepEqual([await countPieces(2 ** 20), pool.used], [4, 2 ** 19]);
  await once(server.destroy(), 'close');
  assert.equal(pool.used, 0);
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
