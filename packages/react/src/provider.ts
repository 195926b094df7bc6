import { type Client, ConclaveError } from '@conclave/client';
import { callback, check, checkArgumentCount, checkedLater, checkPart } from '@conclave/formats';
import {
  createContext,
  createElement,
  type ReactElement,
  type ReactNode,
  useCallback,
  useContext,
  useEffect,
  useState,
  useSyncExternalStore,
} from 'react';
import { SharedClient } from './connection.ts';

/** Props of `ConclaveProvider`. */
export interface ConclaveProviderProps {
  /**
   * Creates a new client, as in `() => connect({ endpoints })`. The provider calls it after mounting, and again with
   * backoff while it rejects. Only the function of the first render is used: change the provider's `key` to replace it.
   */
  readonly connect: () => Promise<Client>;
  /** The components that share the connection. They render without waiting for it. */
  readonly children?: ReactNode;
}

const context = createContext<SharedClient | null>(null);

/** Gives the hooks below it one connection, and closes it on unmount. Never connects during server rendering. */
export function ConclaveProvider(props: ConclaveProviderProps): ReactElement {
  const { connect, children } = props;
  // Build tools add attributes such as `data-source` to every element.
  const own = Object.fromEntries(Object.entries(props).filter(([name]) => !name.includes('-')));
  checkPart('props', own, { connect: checkedLater, children: checkedLater });
  check('connect', connect, callback);
  const [connection] = useState(() => new SharedClient(connect));
  // Keeps the connection open on pages that use no hook.
  useEffect(() => connection.store.subscribe(() => {}), [connection]);
  return createElement(context, { value: connection }, children);
}

/** Returns the provider's client, for writes and other calls, or `null` until it has connected. Do not close it. */
export function useClient(): Client | null {
  checkArgumentCount('useClient', arguments, 0);
  const { store } = useConnection();
  return useSyncExternalStore(
    useCallback((listener) => store.subscribe(listener), [store]),
    () => store.state.client,
    () => null,
  );
}

export function useConnection(): SharedClient {
  const connection = useContext(context);
  if (connection !== null) return connection;
  throw new ConclaveError(
    'INVALID_ARGUMENT',
    'a component that uses a Conclave hook must be inside <ConclaveProvider>',
  );
}
