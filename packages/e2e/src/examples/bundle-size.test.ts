import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { root } from '@conclave/tooling/workspace';
import * as esbuild from 'esbuild';

/** An alarm for accidents, a little above the size when it was set. */
const maxGzippedBytes = 68_000;

test('the browser bundle is one small file without Node.js code', async (context) => {
  const { metafile, outputFiles } = await esbuild.build({
    stdin: { contents: "export * from '@conclave/client';", resolveDir: join(root, 'docs/examples') },
    bundle: true,
    splitting: true,
    outdir: 'unused',
    format: 'esm',
    minify: true,
    platform: 'browser',
    target: 'es2022',
    conditions: ['conclave-source'],
    metafile: true,
    write: false,
  });
  assert.equal(outputFiles.length, 1, 'the client must not load code lazily');
  const bytes = gzipSync(outputFiles[0]?.contents ?? '', { level: 9 }).length;
  context.diagnostic(`${bytes} bytes gzipped`);
  assert.ok(bytes <= maxGzippedBytes, `${bytes} bytes gzipped, the limit is ${maxGzippedBytes}`);
  assert.deepEqual(
    Object.keys(metafile.inputs).filter((path) => path.includes('websocket.node') || path.includes('/ws/')),
    [],
  );
});
