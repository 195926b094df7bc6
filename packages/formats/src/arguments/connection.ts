// Checks the options of a connection, for the SDK and the command line.
import { ConclaveError } from '../errors.ts';
import { sizeLimits } from '../size-limits.ts';
import { type Rule, textRecord } from './rules.ts';

/** An access token or JWT, or a function that returns the current one. Surrounding whitespace is ignored. */
export type Credentials = string | (() => string | Promise<string>);

/** Whether a URL uses TLS, or its traffic stays on this machine. */
export function isConfidential(url: string): boolean {
  return /^wss:|^unix:|^ws:\/\/(?:localhost|127(?:\.(?:25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[::1\])(?::\d+)?(?:\/|$)/.test(
    url,
  );
}

/** Unlike other argument errors, this one must not show the value. `name` says where the token came from. */
export function toToken(value: unknown, name: string): string {
  const token = typeof value === 'string' ? value.trim() : '';
  const limit = sizeLimits.maxCredentialsBytes;
  if (token.length <= limit && /^[!-~]+$/.test(token)) return token;
  const message = `${name} must be a token of 1 to ${limit} ASCII characters without spaces`;
  throw new ConclaveError('INVALID_ARGUMENT', message);
}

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

/** Returns a warning if the namespace is probably not the intended prefix, and otherwise `null`. */
export function findNamespaceMistake(prefix: string): string | null {
  if (/[\p{L}\p{N}]$/u.test(prefix))
    return `namespace ${prefix} has no separator, so the key a is ${prefix}a. Did you mean ${prefix}/?`;
  // Docker's --env-file keeps quotes and trailing spaces, and grants use a wildcard.
  if (/['" *]$/.test(prefix))
    return `namespace ${JSON.stringify(prefix)} is taken literally, including its last character`;
  return null;
}

/** The size limit applies to all names and values together. */
export const metadataRule: Rule = textRecord(sizeLimits.maxSessionMetadataBytes);
