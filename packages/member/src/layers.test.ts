import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { test } from 'node:test';

/** The files and folders of `src`, lowest layer first. */
const layers = [
  'copy-views.ts',
  'invariant.ts',
  'decode-known.ts',
  'environment.ts',
  'tuning.ts',
  'settings.ts',
  'failing-tasks.ts',
  'meters.ts',
  'min-heap.ts',
  'component.ts',
  'request-error.ts',
  'quarantine-error.ts',
  'peers',
  'replication',
  'admission',
  'access',
  'watch',
  'service',
  'gateway',
  'leader',
  'repair',
  'stats',
  'member.ts',
  'index.ts',
  'in-memory',
];

function layerOf(path: string): number {
  const layer = layers.indexOf(path.split(sep)[0] ?? '');
  assert.ok(layer >= 0, `${path} is missing from the list of layers`);
  return layer;
}

test('no file imports from a higher layer, not even a type', () => {
  const imports = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .flatMap((file) => {
      const source = readFileSync(join(import.meta.dirname, file), 'utf8');
      return [...source.matchAll(/from '(\.[^']+)'/g)].map(([, path = '']) => ({
        file,
        target: join(dirname(file), path),
      }));
    });
  assert.ok(imports.length > 0, 'no imports were found');
  assert.deepEqual(
    imports.filter(({ file, target }) => layerOf(target) > layerOf(file)),
    [],
  );
});
