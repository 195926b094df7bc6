import { type ChildProcess, type ForkOptions, fork } from 'node:child_process';
import { basename, join } from 'node:path';
import { build } from 'esbuild';

const nodeFlags = [
  // Most allocations are short-lived. With the default young generation, GC takes a tenth of the time.
  '--max-semi-space-size=64',
  // Time is spread over thousands of functions, so it pays to skip the interpreter.
  '--always-sparkplug',
  '--no-lazy-feedback-allocation',
  // Optimizing them all takes a quarter of a short run, and less with less inlining.
  '--max-inlined-bytecode-size-cumulative=200',
  // Every core has its own worker, so helper threads only compete with it.
  '--no-concurrent-recompilation',
  '--single-threaded-gc',
  '--enable-source-maps',
];

/** Starts a process, which finds its task as JSON in its first argument. */
export type StartWorker = (task: object, stdio?: ForkOptions['stdio']) => ChildProcess;

/**
 * Bundles a program that runs seeds. Loading the sources instead would cost each worker about two seconds.
 *
 * @param directory The simulator's package, or a copy of it.
 * @param program The path of the program within `src`.
 */
export async function bundleWorker(directory: string, program: string): Promise<StartWorker> {
  const bundle = join(directory, 'node_modules/.cache', `${basename(program, '.ts')}.mjs`);
  await build({
    entryPoints: [join(directory, 'src', program)],
    outfile: bundle,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    conditions: ['conclave-source'],
    // Some dependencies are CommonJS modules that require Node's own.
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    sourcemap: true,
    logLevel: 'error',
  });
  return (task, stdio) => fork(bundle, [JSON.stringify(task)], { execArgv: nodeFlags, stdio });
}
