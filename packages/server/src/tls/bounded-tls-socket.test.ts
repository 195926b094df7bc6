import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { connect } from 'node:tls';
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

test('a bad record that arrives during an empty write fails only its connection', async () => {
  const near: Duplex = streamTo(() => far);
  const far: Duplex = streamTo(() => near);
  const server = new BoundedTlsSocket(near, { isServer: true, ...(await createSelfSigned('test')) }).resume();
  const client = connect({ socket: far, rejectUnauthorized: false }).resume();
  await once(server, 'secure');
  await new Promise((resolve) => server.write('response', resolve));
  server.write('');
  near.push(badRecord);
  const [error] = await once(client, 'error');
  assert.match(String(error), /bad record mac/);
  server.destroy();
});
