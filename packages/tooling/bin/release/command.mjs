import { spawnSync } from 'node:child_process';

const maxOutputBytes = 64 * 1024 * 1024;

/** Runs a program and returns its stdout. On failure, throws an error that contains all its output. */
export function run(program, ...args) {
  const { error, status, stderr, stdout } = spawnSync(program, args, { encoding: 'utf8', maxBuffer: maxOutputBytes });
  if (status === 0) return stdout;
  throw new Error(`${program} ${args.join(' ')} failed: ${error?.message ?? `\n${stdout}${stderr}`}`);
}

/**
 * Like `run`, but returns `null` for a failure that matches `notFound`. Other failures still throw, so that an outage
 * does not look like an empty registry.
 */
export function lookUp(notFound, program, ...args) {
  try {
    return run(program, ...args);
  } catch (error) {
    if (notFound.test(error.message)) return null;
    throw error;
  }
}
