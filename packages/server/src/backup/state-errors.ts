import { DamagedStateError, UnknownFormatError, UnsupportedLevelError } from '@conclave/member';
import { StorageError } from '@conclave/storage';

/**
 * Converts the state machine's errors about the data at `path`, so that the operator gets the same advice as for other
 * storage problems. Returns any other error unchanged.
 */
export function explainStateError(error: unknown, path: string, damage: 'bad-snapshot' | 'corrupt'): unknown {
  const options = { cause: error };
  if (error instanceof UnsupportedLevelError)
    return new StorageError('unknown-format', `${path} is too new: ${error.message}`, options);
  if (error instanceof UnknownFormatError)
    return new StorageError('unknown-format', `${path} has the format of another release: ${error.message}`, options);
  if (!(error instanceof DamagedStateError)) return error;
  return new StorageError(damage, `The state in ${path} is damaged: ${error.message}`, options);
}
