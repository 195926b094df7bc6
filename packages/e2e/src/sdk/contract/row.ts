import type { CallOptions, Client, ConclaveErrorCode } from '@conclave/client';

/** What a row works with. Each cell of the table has its own, with its own namespace. */
export interface Scene {
  /** A unique name, for things that have no namespace. */
  readonly id: string;
  /** The client that gets disturbed. */
  readonly client: Client;
  /** A client of another principal. */
  readonly other: Client;
  readonly connect: (options: CallOptions) => Promise<Client>;
  readonly sleep: (ms: number) => Promise<void>;
  /** The application's function. It returns normally even if it was interrupted. */
  readonly work: (context: { readonly signal: AbortSignal }) => Promise<void>;
  /** Disposes of a handle before the cell is searched for leftovers. */
  readonly keep: <T extends AsyncDisposable>(opening: Promise<T>) => Promise<T>;
}

/** One way to make a public call. */
export interface Row<Given = unknown, Result = unknown> {
  /** The name in the API report. A variant follows after a comma. */
  readonly name: string;
  /** Runs before any disturbance. */
  given?(scene: Scene): Promise<Given>;
  call(scene: Scene, options: CallOptions, given: Given): Promise<Result>;
  /** Reads something that changes if, and only if, the call is applied. */
  effect?(scene: Scene, given: Given): Promise<unknown>;
  /** Takes the lock that the call waits for. */
  block?(scene: Scene): Promise<AsyncDisposable>;
  /** Makes a change, and resolves once the result has reported it. */
  follow?(scene: Scene, result: Result): Promise<unknown>;
  /** Returns whether the job is recorded as done. */
  isDone?(scene: Scene): Promise<boolean>;
  /** The cluster's response to a call that must not succeed, because all cells share the cluster. */
  readonly refusal?: ConclaveErrorCode;
  /** What a repeat may fail with if the first call was applied. */
  readonly ifRepeated?: ConclaveErrorCode;
  /** Whether a lost connection fails the call. */
  readonly isNotRetried?: boolean;
  /** Whether a member serves only one such call at a time. */
  readonly needsOwnCluster?: boolean;
  /** Why `timeoutMs` does not limit the whole call. */
  readonly outlastsTimeout?: string;
}

export function row<Given, Result>(
  name: string,
  call: Row<Given, Result>['call'],
  more: Omit<Row<Given, Result>, 'name' | 'call'> = {},
): Row {
  return { name, call, ...more };
}

/** Returns a `row` function for rows with the same preparation. */
export function given<Given>(prepare: (scene: Scene) => Promise<Given>) {
  return <Result>(...[name, call, more]: Parameters<typeof row<Given, Result>>): Row =>
    row(name, call, { given: prepare, ...more });
}

/** Returns the rows for both ways to close a handle. */
export function closing(
  type: string,
  open: (scene: Scene) => Promise<AsyncDisposable & { readonly close: () => Promise<void> }>,
): Row[] {
  return [
    // An event listener gets an argument too.
    given(open)(`${type}.close`, (_, event, handle) => Reflect.apply(handle.close, handle, [event])),
    given(open)(`${type}.dispose`, async (_, __, handle) => handle[Symbol.asyncDispose]()),
  ];
}

/** Iterates until an item matches, or else to the end. */
export async function read<T>(items: AsyncIterable<T>, matches: (item: T) => boolean = () => false): Promise<void> {
  for await (const item of items) if (matches(item)) return;
}

export const paged = { outlastsTimeout: 'each page has its own limit' };
