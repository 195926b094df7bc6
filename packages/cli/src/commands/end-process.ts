import { exitCode } from '../exit.ts';

/** Bounds a shutdown that is stuck on the disk. Exiting is safe because acknowledged writes are already durable. */
const shutdownTimeoutMs = 10_000;

/** Forces the process to exit if shutdown fails or times out. */
export function guardShutdown(
  stopping: Promise<void>,
  exit: (code: number) => void = (code) => process.exit(code),
  timeoutMs: number = shutdownTimeoutMs,
): void {
  const timer = setTimeout(() => {
    console.error(`conclave server: shutdown timed out after ${timeoutMs} ms, exiting`);
    exit(exitCode.unavailable);
  }, timeoutMs).unref();
  stopping.then(
    () => clearTimeout(timer),
    (error: unknown) => {
      console.error(error);
      exit(exitCode.negative);
    },
  );
}
