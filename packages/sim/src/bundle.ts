import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/** Bundles the worker into one JavaScript file. Under tsx, naming each new closure takes a fifth of the run time. */
export async function bundleWorker(): Promise<URL> {
  const bundle = new URL('../node_modules/.cache/worker.mjs', import.meta.url);
  await build({
    entryPoints: [fileURLToPath(new URL('./worker.ts', import.meta.url))],
    outfile: fileURLToPath(bundle),
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['conclave-source'],
    // Some dependencies are CommonJS modules that require Node's own.
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    sourcemap: true,
    logLevel: 'error',
  });
  return bundle;
}
