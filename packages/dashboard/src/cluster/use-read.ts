import { useEffect, useState } from 'preact/hooks';
import { poll, type QueryResult } from './polling.ts';

/** A newer version waits this long after a read, so that a key that changes all the time costs little. */
const restMs = 250;

/**
 * Reads data whose `version` the page already follows, such as a revision. Unlike `useQuery`, it keeps the previous
 * result meanwhile, and stops after a success unless it `repeats`.
 */
export function useRead<T>(version: string, read: (stop: AbortSignal) => Promise<T>, repeats = false): QueryResult<T> {
  const [result, setResult] = useState<QueryResult<T>>({ value: undefined, error: null, readMs: null });
  const [busyWith, setBusyWith] = useState<string | null>(null);
  const current = busyWith ?? version;
  useEffect(() => {
    setBusyWith(current);
    const stop = poll(async (signal) => {
      const change = await read(signal).then(
        (value) => ({ value, error: null, readMs: repeats ? Date.now() : null }),
        (error: unknown) => ({ error }),
      );
      if (!signal.aborted) setResult((latest) => ({ ...latest, ...change }));
      setTimeout(() => setBusyWith((busy) => (busy === current ? null : busy)), restMs);
      if (change.error === null && !repeats) stop();
    });
    return stop;
  }, [current]);
  return result;
}
