import type { ConclaveError, Entry } from '@conclave/client';
import { checkedLater, checkPart } from '@conclave/formats';
import { asConclaveError } from '@conclave/protocol';
import { useCallback, useEffect, useMemo, useSyncExternalStore } from 'react';
import { loading, type Source } from './connection.ts';
import { useConnection } from './provider.ts';

/** The result of a hook. The object and its `value` keep their identity until something changes. */
export interface Live<T> {
  /** The last valid value from the cluster. Until there is one, `initial` or `undefined`. */
  readonly value: T;
  /**
   * `loading` until the cluster has answered, and then `live`. `stale` if no member with a quorum has confirmed `value`
   * for five seconds. `error` while `error` is set.
   */
  readonly status: 'loading' | 'live' | 'stale' | 'error';
  /** Why the value cannot be loaded or is invalid, or `null`. */
  readonly error: ConclaveError | null;
}

/** Options of the hooks. */
export interface LiveOptions<T> {
  /**
   * The value to show on the server, during hydration, and until the cluster provides a valid one. It is read on the
   * first render, and again when the name or prefix changes.
   */
  readonly initial: T;
}

/**
 * Follows a source, and converts its entries with `read`, which throws if they are invalid. `source.open`, `read` and
 * `options` are new objects in every render, so only `source.id` and the entries are dependencies.
 */
export function useLive<T, Initial>(
  source: Source,
  read: (entries: readonly Entry[], report: (error: unknown) => void) => T,
  options: LiveOptions<Initial> | undefined,
): Live<T | Initial> {
  if (options !== undefined) checkPart('options', options, { initial: checkedLater });
  const connection = useConnection();
  const { id } = source;
  const state = useSyncExternalStore(
    useCallback((listener) => connection.subscribe(source, listener), [connection, id]),
    () => connection.stateOf(id),
    // A part of the page that hydrates late must match the server's HTML, even if other parts are already live.
    () => loading,
  );
  const { entries } = state;
  const report = (error: unknown): void => connection.environment.report(error, id);
  const lastValid = useMemo(() => ({ value: options?.initial as T | Initial }), [connection, id]);
  const { value, invalid } = useMemo(() => {
    try {
      return { value: entries === null ? lastValid.value : read(entries, report), invalid: null };
    } catch (error) {
      return { value: lastValid.value, invalid: asConclaveError(error) };
    }
  }, [entries, lastValid]);
  useEffect(() => {
    lastValid.value = value;
  }, [lastValid, value]);
  // A component that has a value may ignore `error`.
  useEffect(() => {
    if (invalid?.code === 'INVALID_ARGUMENT') connection.environment.warn?.(invalid.message);
    else if (invalid !== null && invalid.code !== 'NOT_FOUND') report(invalid);
  }, [invalid]);
  const error = state.error ?? invalid;
  const status = error !== null ? 'error' : entries === null ? 'loading' : state.isStale ? 'stale' : 'live';
  return useMemo(() => ({ value, status, error }), [value, status, error]);
}
