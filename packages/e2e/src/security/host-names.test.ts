// Non-browser clients can connect under any host name. Web pages from other origins cannot connect at all.
import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

let cluster: ProcessCluster;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
});
after(async () => cluster?.[Symbol.asyncDispose]());

async function request(path: string, headers: Readonly<Record<string, string>>): Promise<readonly [number, string]> {
  const { port } = new URL(cluster.endpoint(1));
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get({ host: '127.0.0.1', port, path, headers }, resolve).on('error', reject);
  });
  return [response.statusCode ?? 0, Buffer.concat(await response.toArray()).toString()];
}

const pingFrame = Buffer.from([0x89, 0x80, 0, 0, 0, 0]);
const pongOpcode = 0xa;

/** Opens a WebSocket and sends a ping. Returns `null` on a pong, or else the reason for the rejection. */
async function tryWebSocket(host: string, origin?: string): Promise<string | null> {
  const headers = {
    host,
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
    'sec-websocket-protocol': 'conclave.v1',
    ...(origin === undefined ? {} : { origin }),
  };
  const { port } = new URL(cluster.endpoint(1));
  return new Promise((resolve, reject) => {
    const upgrade = get({ host: '127.0.0.1', port, headers });
    upgrade.on('error', reject);
    upgrade.on('response', (response) => resolve(`status ${response.statusCode}`));
    upgrade.on('upgrade', (_, socket, head) => {
      socket.on('error', reject);
      socket.once('data', (frame: Buffer) => {
        socket.destroy();
        resolve(((frame[0] ?? 0) & 0xf) === pongOpcode ? null : frame.subarray(4).toString());
      });
      if (head.length > 0) socket.unshift(head);
      socket.write(pingFrame);
    });
  });
}

test('a client without an Origin header connects under any host name', async () => {
  for (const host of ['conclave.conclave.svc', 'lb.example:443', 'db.example.:7401', '[::1]:7401', 'LOCALHOST']) {
    assert.equal(await tryWebSocket(host), null, host);
  }
});

test('a page from another origin is rejected, even if its host name resolves to the member', async () => {
  const { host } = new URL(cluster.endpoint(1));
  for (const [name, origin] of [
    [host, 'http://evil.example'],
    [host, 'null'],
    ['evil.example', 'http://evil.example'],
    ['evil.example', ''],
  ] as const) {
    assert.match((await tryWebSocket(name, origin)) ?? 'connected', /--allow-(origin|host)/, `${origin} to ${name}`);
  }
  assert.equal(await tryWebSocket(host, `http://${host}`), null);
});

test('HTTP requests are accepted for IP addresses, and rejected with a hint for unknown host names', async () => {
  for (const host of ['evil.example', '127.0.0.1.evil.example', '2130706433']) {
    const [status, text] = await request('/v1/keys?prefix=', { host });
    assert.equal(status, 403, host);
    assert.match(text, /Host ".*" is not .*--allow-host/, host);
  }
  for (const host of ['localhost.', '127.0.0.1:1', '[::1]', '10.0.0.7']) {
    assert.equal((await request('/v1/keys?prefix=', { host }))[0], 200, host);
  }
});
