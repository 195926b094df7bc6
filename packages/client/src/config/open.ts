import {
  ConclaveError,
  check,
  checkedLater,
  checkOptions,
  checkPart,
  type DocumentSpec,
  documentKey,
  milliseconds,
  object,
  type Rule,
  type Rules,
  type Shape,
  standardSchema,
  type Validates,
} from '@conclave/formats';
import { callRules, toDeadline } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import type { KeySpace } from '../entries/key-space.ts';
import type { ConfigCache } from './cache.ts';
import type { Config, ConfigDocument, ConfigDocuments, ConfigOptions, ConfigSetOptions } from './config.ts';
import { ConfigHandle } from './config-handle.ts';
import type { Rollout, RolloutHost } from './rollout.ts';

/** The client that opens a configuration, and its internals. */
interface Owner {
  readonly client: RolloutHost['client'];
  readonly core: ClientCore;
  readonly space: KeySpace;
}

const cacheRule: Rule = {
  expected: 'an object with load() and save()',
  accepts: (value) => {
    const candidate = value as Partial<ConfigCache> | null;
    return typeof candidate?.load === 'function' && typeof candidate.save === 'function';
  },
};
const rolloutRule: Rule = {
  expected: 'the result of instance()',
  accepts: (value) => typeof (value as Partial<Rollout> | null)?.attach === 'function',
};
export const configSetRules: Rules<ConfigSetOptions> = {
  ...callRules,
  cache: cacheRule,
  cacheAfterMs: milliseconds,
  rollout: rolloutRule,
};
const configRules: Rules<ConfigOptions<unknown>> = { ...configSetRules, default: checkedLater };
/** `documentKey` checks the name. */
const documentRules: Rules<ConfigDocument<unknown>> = {
  name: checkedLater,
  schema: standardSchema,
  default: checkedLater,
};

export async function openConfig<T>(
  owner: Owner,
  name: string,
  schema: Validates<T>,
  options: ConfigOptions<T>,
): Promise<Config<T>> {
  check('schema', schema, standardSchema);
  checkOptions(options, configRules);
  const shape: Shape<T> = {
    documents: [toSpec(owner, { name, schema, default: options.default })],
    assemble: ([value]) => value as T,
  };
  return open(owner, shape, options);
}

export async function openConfigs<T>(
  owner: Owner,
  documents: ConfigDocuments<T>,
  options: ConfigSetOptions = {},
): Promise<Config<T>> {
  check('name', documents, { ...object, expected: 'a string, or an object with several documents' });
  checkOptions(options, configSetRules);
  const fields = Object.entries<ConfigDocument<unknown>>(documents);
  for (const [field, document] of fields) {
    checkPart(`documents.${field}`, document, documentRules);
    check(`documents.${field}.schema`, document.schema, standardSchema);
  }
  if (new Set(fields.map(([, { name }]) => name)).size < fields.length) {
    throw new ConclaveError('INVALID_ARGUMENT', 'documents must have distinct names');
  }
  const shape: Shape<T> = {
    documents: fields.map(([, document]) => toSpec(owner, document)),
    assemble: (values) => Object.fromEntries(fields.map(([field], index) => [field, values[index]])) as T,
  };
  return open(owner, shape, options);
}

function toSpec({ core }: Owner, { default: value, name, schema: given }: ConfigDocument<unknown>): DocumentSpec {
  // An exception makes the document invalid, but an issue has no stack.
  const validate: Validates<unknown>['~standard']['validate'] = async (document) => {
    try {
      return await given['~standard'].validate(document);
    } catch (error) {
      core.environment.report(error, `the schema of config ${name}`);
      throw error;
    }
  };
  const schema = { '~standard': { ...given['~standard'], validate } };
  // `undefined` means no default, because it is not a JSON value.
  return { name, key: documentKey(name), schema, fallback: value === undefined ? null : { value } };
}

async function open<T>({ client, core, space }: Owner, shape: Shape<T>, options: ConfigSetOptions): Promise<Config<T>> {
  const deadline = toDeadline(core.environment, options);
  const config = new ConfigHandle(core, space, shape, options.cache ?? null);
  try {
    await config.start(deadline, options.cacheAfterMs);
    if (options.rollout !== undefined) config.attach(options.rollout, client);
    return config;
  } catch (error) {
    await config.close();
    throw error;
  }
}
