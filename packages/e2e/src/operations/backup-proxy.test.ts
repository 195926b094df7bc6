import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { promisify } from 'node:util';

const upload = `
  import { Readable } from 'node:stream';
  import { openBucket } from '@conclave/cli/src/backups/s3-store.ts';
  using store = await openBucket('acme', '', { timeoutMs: 60_000 });
  await store.write('a', Readable.from([Buffer.alloc(3_000_000)]));`;

test('a large upload to an http:// store goes through HTTP_PROXY', async (context) => {
  const targets: string[] = [];
  const server = createServer((request, response) => {
    targets.push(request.url ?? '');
    request.resume().on('end', () => response.end());
  });
  context.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const keys = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret', AWS_EC2_METADATA_DISABLED: 'true' };
  const env = { ...keys, AWS_REGION: 'us-east-1', AWS_ENDPOINT_URL: url, HTTP_PROXY: url };
  const flags = ['--conditions=conclave-source', '--import=tsx', '--input-type=module', '--eval', upload];
  await promisify(execFile)(process.execPath, flags, { cwd: import.meta.dirname, env });
  // The store is its own proxy. Only a request to a proxy has a whole URL as its target.
  assert.deepEqual(
    targets.map((target) => target.replace(/\?.*/, '')),
    [`${url}/acme/a`],
  );
});
