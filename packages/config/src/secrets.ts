import {
  type Client,
  ConclaveError,
  type Config,
  type ConfigOptions,
  type SchemaIssue,
  type StandardSchema,
} from '@conclave/client';
import { unwrap } from '@conclave/client/internal';
import { check, checkArgumentCount, decrypts, parseJson, standardSchema, stringifyJson } from '@conclave/formats';
import { createDecrypt } from './secrets/encryption.ts';
import { secretHolders } from './secrets/holders.ts';
import { decryptSecrets } from './secrets/secret-text.ts';
import { keyOf } from './stored-document.ts';

/** Options for `secretConfig`. */
export interface SecretConfigOptions<T> extends ConfigOptions<T> {
  /** The content of a key file from `age-keygen`. It can have several keys, one on each line. */
  readonly identity: string;
}

/**
 * Like `client.config`, but decrypts the secret fields before `schema` sees them. A `cache` stores only ciphertext. A
 * value that cannot be decrypted counts as invalid.
 *
 * Error messages can quote a secret. Issues therefore have only their paths, and the instance of this client passes
 * the errors of listeners and health checks only to `onError`, and not to the cluster.
 * @throws `INVALID_ARGUMENT` if `identity` is malformed, or if the document is invalid.
 */
export async function secretConfig<T>(
  client: Client,
  name: string,
  schema: StandardSchema<unknown, T>,
  options: SecretConfigOptions<NoInfer<T>>,
): Promise<Config<T>> {
  checkArgumentCount('secretConfig', arguments, 4);
  check('schema', schema, standardSchema);
  // The error of `check` would quote the key.
  if (typeof options?.identity !== 'string')
    throw new ConclaveError('INVALID_ARGUMENT', `identity must be a string, got ${typeof options?.identity}`);
  const { identity, ...rest } = options;
  const key = keyOf(client, name);
  const decrypt = await createDecrypt(identity);
  secretHolders.set(unwrap(client).environment, true);
  const validate: (typeof schema)['~standard']['validate'] = async (stored) => {
    let document: unknown;
    try {
      document = parseJson(await decryptSecrets(key, stringifyJson(stored), decrypt));
    } catch (error) {
      return { issues: [{ message: (error as Error).message }] };
    }
    try {
      const result = await schema['~standard'].validate(document);
      return result.issues === undefined ? result : { issues: result.issues.map(withoutValues) };
    } catch (error) {
      throw withoutMessage(error);
    }
  };
  return client.config(name, { '~standard': { version: 1, vendor: 'conclave', validate, ...decrypts } }, rest);
}

/** Keeps only the stack frames of a schema's exception. */
function withoutMessage(error: unknown): Error {
  const { message = '', stack = '' } = Object(error) as Partial<Error>;
  const frames = stack.replace(message, '').match(/^ +at .*/gm) ?? [];
  const cleaned = new Error('the schema threw an error');
  return Object.assign(cleaned, { stack: [String(cleaned), ...frames].join('\n') });
}

/** Keeps only the path, because some libraries attach the input to an issue and to each segment of its path. */
function withoutValues({ path = [] }: SchemaIssue): SchemaIssue {
  return {
    message: 'does not match the schema',
    path: path.map((part) => (typeof part === 'object' ? part.key : part)),
  };
}
