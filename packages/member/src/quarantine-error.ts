import type { QuarantineCause } from '@conclave/storage';

/** The member's data must not be used again. The host must quarantine it before the process ends. */
export class QuarantineError extends Error {
  override readonly name = 'QuarantineError';
  /** The code of the `StorageError` with which every later start fails. */
  readonly code: QuarantineCause;

  constructor(code: QuarantineCause, finding: string) {
    super(finding);
    this.code = code;
  }
}
