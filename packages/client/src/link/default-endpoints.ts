import { ConclaveError } from '../call/error.ts';

/**
 * Returns the endpoints of `conclave dev`, for a client that names none.
 * @throws `INVALID_ARGUMENT` if it has credentials, which are probably meant for another cluster.
 */
export function defaultEndpoints(hasCredentials: boolean): readonly string[] {
  if (!hasCredentials) return ['ws://127.0.0.1:7401', 'ws://127.0.0.1:7402', 'ws://127.0.0.1:7403'];
  throw new ConclaveError(
    'INVALID_ARGUMENT',
    'a token is not sent to the default endpoints, where any local program can listen: set $CONCLAVE_ENDPOINTS',
  );
}
