// Fast decoders often compile code at run time, which a Content-Security-Policy without `unsafe-eval` forbids.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

test('the codec works where code generation from strings is forbidden', () => {
  const program = `
    import { ClientFrameReader, decodeOperation, encodeClientFrame, encodeOperation } from './index.ts';
    try { new Function(''); console.log('eval is allowed'); } catch {}
    const key = new Uint8Array([1]);
    const operation = encodeOperation({ type: 'put', key, value: key, lease: null, returnPrevious: false });
    for (let id = 1; id < 10; id++) {
      const message = new ClientFrameReader(
        encodeClientFrame([
          { type: 'mutate', id, identity: { by: 'none' }, reason: 'r', emergency: null, deadlineMs: 1, operation },
        ]),
      ).next();
      decodeOperation(message.operation);
    }
    console.log('done');`;
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [...process.execArgv, '--disallow-code-generation-from-strings', '--input-type=module', '--eval', program],
    { encoding: 'utf8', cwd: join(import.meta.dirname) },
  );
  assert.equal(stdout, 'done\n', stderr);
});
