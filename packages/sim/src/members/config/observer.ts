import type { MemberObserver } from '../observer.ts';
import type { InstanceIdentity, LoggedRevision, Texts } from './history.ts';

/** One run of an application, from its start to its end. */
export interface Witness {
  readonly name: string;
  /** `null` for a plain reader. */
  readonly instance: InstanceIdentity | null;
}

/** Hooks through which an invariant watches managed configuration. */
export interface ConfigObserver extends MemberObserver {
  /** Called once the history includes the revision. */
  onRevision?(revision: LoggedRevision): void;
  /** The application's schema was called with a value. */
  onValidate?(witness: Witness, text: string): void;
  /** A `Config` has a new value. `previous` is `null` for its first one. */
  onShown?(witness: Witness, texts: Texts, previous: Texts | null, atMs: number): void;
  /** The application's health check has run. */
  onHealth?(witness: Witness, isHealthy: boolean, atMs: number): void;
  /** A `Config` saved its cache. */
  onCached?(witness: Witness, texts: Texts): void;
  /** An approval took effect at `revision`. `texts` are the candidates that the approver had read. */
  onApproved?(revision: number, texts: Texts): void;
  /** The call with this unique reason has ended with a known outcome. */
  onOutcome?(reason: string, outcome: 'applied' | 'not-applied'): void;
}

export function formatTexts(texts: Texts): string {
  return [...texts].map(([name, text]) => `${name}=${text}`).join(' ');
}
