/** One result of `conclave check`. */
export interface Finding {
  /** A `problem` makes the check fail. A `note` is informational. */
  readonly severity: 'problem' | 'note';
  readonly message: string;
  readonly remedy: string;
  /** File name in docs/operations/runbooks, without the extension. */
  readonly runbook?: string;
}
