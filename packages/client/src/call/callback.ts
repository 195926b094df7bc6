// A failure of the application's callbacks must neither interrupt the client nor get lost.
import type { Environment } from '../platform/environment.ts';

type Report = Environment['report'];

/** Passes an exception or rejection to `failed`. If the callback is asynchronous, returns a promise of its end. */
export function callSafely(callback: () => unknown, failed: (error: unknown) => void): Promise<unknown> | null {
  try {
    const result = callback() as Partial<PromiseLike<unknown>> | null | undefined;
    // `instanceof` would miss the promises of other realms and libraries.
    if (typeof result?.then === 'function') return Promise.resolve(result).catch(failed);
  } catch (error) {
    failed(error);
  }
  return null;
}

/** Returns a function that calls `onError`, or else `fallback`. If `onError` fails, `fallback` gets both errors. */
export function reportTo(onError: Report | undefined, fallback: Report): Report {
  if (onError === undefined) return fallback;
  return (error, where) =>
    void callSafely(
      () => onError(error, where),
      (failure) => {
        if (failure !== error) fallback(failure, `${where}: onError`);
        fallback(error, where);
      },
    );
}
