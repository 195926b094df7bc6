import type { Storage } from '../../src/storage.ts';

export interface Subject {
  /** Opens the storage. The previous instance must be closed. */
  open(): Promise<Storage>;
  /** Makes the next write fail. Absent if the implementation cannot inject failures. */
  failNextWrite?(): void;
  dispose(): Promise<void>;
}

export interface Implementation {
  readonly name: string;
  readonly failsOnDemand: boolean;
  /** Number of runs for each property test. */
  readonly modelRuns: number;
  create(): Promise<Subject>;
}

/** An open storage that a test can reopen. */
export class StorageHarness {
  storage: Storage;
  readonly subject: Subject;

  private constructor(subject: Subject, storage: Storage) {
    this.subject = subject;
    this.storage = storage;
  }

  static async start(implementation: Implementation): Promise<StorageHarness> {
    const subject = await implementation.create();
    return new StorageHarness(subject, await subject.open());
  }

  async reopen(): Promise<Storage> {
    await this.storage.close();
    this.storage = await this.subject.open();
    return this.storage;
  }

  async stop(): Promise<void> {
    await this.storage.close();
    await this.subject.dispose();
  }
}
