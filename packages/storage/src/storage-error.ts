export type StorageErrorCode =
  | 'not-initialized'
  | 'already-initialized'
  | 'foreign-directory'
  | 'half-restored'
  | 'wrong-member'
  | 'wrong-owner'
  | 'unknown-format'
  | 'needs-migration'
  | 'locked'
  | 'corrupt'
  | 'lost-acknowledged'
  | 'diverged'
  | 'cluster-lost-writes'
  | 'wrong-peer-store'
  | 'too-many-peers'
  | 'no-space'
  | 'write-failed'
  | 'bad-chunk'
  | 'bad-snapshot'
  | 'unusable'
  | 'closed'
  | 'misuse';

/**
 * Advice for the operator, appended to each message. The codes are public and listed in docs/internals/durability.md.
 */
const adviceByCode: Readonly<Record<StorageErrorCode, string>> = {
  'not-initialized': 'Check the path, or initialize the directory. Nothing was changed.',
  'already-initialized': 'Start the member on it, or move the directory away to start over.',
  'foreign-directory': "Use an empty directory or this member's own data directory.",
  'half-restored': 'Run the same `conclave snapshot restore` again.',
  'wrong-member': 'Start this member with its own data directory. Never edit member.json.',
  'wrong-owner': 'Run the command as the owner, change the owner with `chown -R`, or use a new subdirectory.',
  'unknown-format': 'Run the release that wrote it (docs/reference/stability.md#stored-data).',
  'needs-migration':
    'The data is intact. Stop all members, and run `conclave data migrate` ' +
    '(docs/operations/upgrading.md#upgrade-from-rc3).',
  locked: 'Stop the process that has it open. Never remove the LOCK file.',
  corrupt:
    'Do not delete or edit files. If this member cannot repair itself (docs/operations/repair.md), replace it ' +
    '(`conclave member replace`).',
  'lost-acknowledged':
    'This member must not vote again. If it cannot repair itself, replace it (`conclave member replace`). The usual ' +
    'causes are a directory restored from an old copy and a disk that ignores fdatasync.',
  diverged:
    'Keep the directory and report this: the cause is a bug or faulty hardware. If this member cannot repair ' +
    'itself, replace it (`conclave member replace`).',
  'cluster-lost-writes':
    'Keep this directory: it may hold the only copy of those writes. Save them with `conclave data export`, and see ' +
    'docs/operations/runbooks/data-lost.md. The usual cause is another member that was started from an old copy.',
  'wrong-peer-store':
    "That peer's disk was wiped or swapped, so it may have lost votes and entries. Replace it " +
    '(`conclave member replace`).',
  'too-many-peers': 'Remove unused members with `conclave member remove`. Nothing was written.',
  'no-space':
    'Free disk space. Then repeat the command, or restart the member if it has stopped. No acknowledged write was lost.',
  'write-failed': 'The write may or may not have reached the disk. Check the disk, then restart the member.',
  'bad-chunk': 'Request the chunk again or restart the transfer. Nothing was changed.',
  'bad-snapshot': 'Nothing was changed. Use another backup, or take a new one.',
  unusable: "This says nothing about the data. Check the directory's permissions and its disk, and start again.",
  closed: 'It can no longer be used.',
  misuse: 'This is a bug in the caller. Nothing was written.',
};

/** A storage failure. `message` describes the problem and ends with advice for the operator. */
export class StorageError extends Error {
  override readonly name = 'StorageError';
  readonly code: StorageErrorCode;
  /** The problem: the first part of `message`. */
  readonly found: string;
  /** The advice: the last part of `message`. */
  readonly action: string;

  constructor(code: StorageErrorCode, found: string, options?: { readonly cause?: unknown }) {
    super(`${found}. ${adviceByCode[code]}`, options);
    this.code = code;
    this.found = found;
    this.action = adviceByCode[code];
  }
}

/** Throws `unknown-format` unless stored data has the format version that this release supports. */
export function checkFormat(subject: string, found: number, supported: number): void {
  if (found === supported) return;
  throw new StorageError(
    'unknown-format',
    `The ${subject} has format ${found}, but this release supports format ${supported}`,
  );
}

/** Checks a precondition. It stays on in production, because a bad write is worse than a stopped member. */
export function assertUse(condition: boolean, problem: string): asserts condition {
  if (!condition) throwMisuse(problem);
}

/** Throws `misuse`. Hot paths call this instead of `assertUse`, so that they build the message only on failure. */
export function throwMisuse(problem: string): never {
  throw new StorageError('misuse', `Invalid storage call: ${problem}`);
}

/**
 * Makes the first write failure permanent, because retrying is unsafe. After a failed append, LevelDB writes misaligned
 * records and loses them at the next start (google/leveldb#1180). After a failed fdatasync, the kernel may have dropped
 * the dirty pages (Rebello et al., ATC 2020).
 */
export class Poison {
  #error: StorageError | null = null;

  get poisoned(): boolean {
    return this.#error !== null;
  }

  /** Rethrows the first failure, if any. */
  check(): void {
    if (this.#error !== null) throw this.#error;
  }

  /** Runs a write, and poisons the store if it fails. */
  async guard<T>(target: string, write: () => Promise<T>): Promise<T> {
    this.check();
    try {
      return await write();
    } catch (error) {
      this.#error ??= writeError(target, error);
      throw this.#error;
    }
  }
}

function writeError(target: string, cause: unknown): StorageError {
  if (cause instanceof StorageError) return cause;
  const text = causeMessage(cause);
  const code = isOutOfSpace(text) ? 'no-space' : 'write-failed';
  return new StorageError(code, `Writing ${target} failed: ${text}`, { cause });
}

/** Returns the underlying message. classic-level puts LevelDB's message in `cause` when opening fails. */
export function causeMessage(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? error.cause.message : error.message;
}

function isOutOfSpace(text: string): boolean {
  return /No space left on device|ENOSPC|Disk quota exceeded|EDQUOT/i.test(text);
}

/** Returns whether the disk or the file system has reported a fault, to Node.js or to LevelDB. */
export function isDiskError(error: unknown): boolean {
  // XFS and ext4 report their own failed checksums as EBADMSG and EUCLEAN, for which Node.js has only numbers.
  const isFault = /\bEIO\b|Input\/output error|I\/O error$|Bad message|needs cleaning|system error -(?:74|117)\b/;
  return error instanceof Error && (isFault.test(error.message) || isDiskError(error.cause));
}

const closedCodes = ['LEVEL_DATABASE_NOT_OPEN', 'LEVEL_ITERATOR_NOT_OPEN', 'LEVEL_SNAPSHOT_NOT_OPEN'];

/**
 * Converts an error from LevelDB or the file system. The new message starts with `prefix`. Only wrong bytes count as
 * `corrupt`. A call that has failed may work the next time.
 */
export function asStorageError(error: unknown, prefix: string): StorageError {
  if (error instanceof StorageError) return error;
  const reason = causeMessage(error);
  const found = `${prefix}: ${reason}`;
  if (isOutOfSpace(reason)) return new StorageError('no-space', found, { cause: error });
  const candidates = [error, error instanceof Error ? error.cause : undefined];
  if (candidates.some((candidate) => isErrno(candidate, 'LEVEL_CORRUPTION'))) {
    return new StorageError('corrupt', found, { cause: error });
  }
  if (closedCodes.some((code) => isErrno(error, code))) {
    return new StorageError('closed', found, { cause: error });
  }
  return new StorageError('unusable', found, { cause: error });
}

/** Returns whether `error` is an Error with this `code`. */
export function isErrno(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
