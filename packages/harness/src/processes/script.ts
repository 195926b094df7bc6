import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the Node.js arguments that run a TypeScript file. Prefers the test runner's bundle, which starts faster. */
export function scriptArguments(file: string): string[] {
  const bundles = process.env['CONCLAVE_TEST_BUNDLES'];
  const bundle = bundles === undefined ? null : join(bundles, `${file}.mjs`);
  if (bundle !== null && existsSync(bundle)) return ['--enable-source-maps', bundle];
  return ['--import', import.meta.resolve('tsx'), '--conditions=conclave-source', file];
}
