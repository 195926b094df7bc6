/** The result of kill(2): success, ESRCH or EPERM. */
export type SignalResult = 'sent' | 'gone' | 'denied';

/** A process or process group that can be signaled. */
export class ProcessTarget {
  /** A process ID, or a negated process group ID. */
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }

  get exists(): boolean {
    return this.#kill(0) !== 'gone';
  }

  signal(name: NodeJS.Signals): SignalResult {
    return this.#kill(name);
  }

  /** For a group, `sent` means that at least one process got the signal. Those of other users may survive. */
  #kill(signal: NodeJS.Signals | 0): SignalResult {
    try {
      process.kill(this.id, signal);
      return 'sent';
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ESRCH') return 'gone';
      if (code === 'EPERM') return 'denied';
      throw error;
    }
  }
}
