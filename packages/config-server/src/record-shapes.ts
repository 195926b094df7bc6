// The exact shapes of policies and releases. Everything that reads them later can rely on these checks.

import type { Policy } from '@conclave/config';
import { configLimits, isRecipient, percentOf, type ReleaseRecord } from '@conclave/config/internal';
import { isObject, parseStrictJson, utf8Length } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import * as z from 'zod';
import { violation } from './violation.ts';

// The member parses records itself, and each item costs it far more time and memory than a character of a string.
const maxPolicyItems = 10_000;
/** Twice what the largest valid release has. */
const maxReleaseItems = 128;
/** Each recipient adds 130 bytes to every secret. */
const maxRecipients = 16;

function text(maxBytes: number, minBytes = 0): z.ZodString {
  const fits = (bytes: number): boolean => bytes >= minBytes && bytes <= maxBytes;
  return z
    .string()
    .refine((value) => fits(utf8Length(value)), `must be well-formed text of ${minBytes} to ${maxBytes} bytes`);
}

function integer(min: number, max: number = Number.MAX_SAFE_INTEGER): z.ZodInt {
  return z.int(`must be an integer from ${min} to ${max}`).min(min).max(max);
}

/** Checks the length first, because Zod reports every bad item. */
function list<Item>(item: z.ZodType<Item>, maxLength: number, noun: string): z.ZodType<Item[]> {
  return z.array(z.unknown()).max(maxLength, `must have at most ${maxLength} ${noun}`).pipe(z.array(item));
}

const isSchema = (value: unknown): boolean => typeof value === 'boolean' || isObject(value);

const isStep = (step: string): boolean => /^[^=]+=/.test(step) || (percentOf(step) ?? 0) > 0;

function isAscending(steps: readonly string[]): boolean {
  const percents = steps.flatMap((step) => percentOf(step) ?? []);
  return percents.every((percent, i) => percent > (percents[i - 1] ?? 0));
}

const step = text(configLimits.maxStepBytes).refine(
  isStep,
  'must be a label such as tier=canary, or a share such as 5%',
);
const bakeMs = integer(0, configLimits.maxBakeMs);
const principal = text(limits.maxPrincipalBytes);
const recipient = z.string().refine(isRecipient, 'must be an age public key of the form age1…');
const reason = text(limits.maxReasonBytes);

function settingsObject<Shape extends z.ZodRawShape>(shape: Shape): z.ZodObject<Shape, z.core.$strict> {
  const valid = `The valid keys are ${Object.keys(shape).join(', ')}`;
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys' ? `unknown key ${JSON.stringify(issue.keys[0])}. ${valid}` : undefined,
  });
}

const policyShape = settingsObject({
  schema: z.custom(isSchema, 'must be a JSON Schema').optional(),
  approval: text(limits.maxRuleTextBytes, 1).optional(),
  people: text(limits.maxAuthorBytes, 1)
    .regex(/^[\w.@:+-]*$/, 'must be the name of an issuer')
    .optional(),
  allowedAuthors: list(principal, configLimits.maxAllowedAuthors, 'principals').optional(),
  rollout: settingsObject({
    steps: list(step, configLimits.maxSteps, 'steps')
      .refine((steps) => steps.at(-1) === '100%', 'must end with 100%')
      .refine(isAscending, 'must have increasing percentages'),
    bakeMs,
    maxFailedPercent: integer(0, 99),
  }).optional(),
  recipients: list(recipient, maxRecipients, 'recipients').optional(),
});

/** The first field of each pair would silently have no effect without the second. */
const dependentFields = [
  ['people', 'approval'],
  ['allowedAuthors', 'people'],
] as const;

const releaseShape = z.strictObject({
  state: z.enum(['proposed', 'rolling', 'completed', 'rolled-back']),
  documents: z.array(text(limits.maxKeyBytes, 1)).min(1).max(limits.maxManagedDocuments),
  text: text(limits.maxValueBytes),
  author: principal.nullable(),
  authorSub: principal.optional(),
  applied: text(limits.maxKeyBytes).optional(),
  reason: reason.nullable(),
  emergency: z.literal('rollback').optional(),
  approver: principal.optional(),
  comment: reason.optional(),
  id: integer(1).optional(),
  step: z
    .strictObject({
      index: integer(0, configLimits.maxSteps - 1),
      labels: z.array(step).max(configLimits.maxSteps),
      cutoff: integer(-1, configLimits.maxBucket),
      joinedAfter: integer(0).optional(),
      size: integer(0),
      bakeMs,
      spreadMs: integer(0),
    })
    .optional(),
  outcome: reason.optional(),
});

export const releaseFields: readonly (keyof ReleaseRecord)[] = releaseShape.keyof().options;

/** Throws POLICY_VIOLATION unless `bytes` is a policy. `key` is the document's. */
export function parsePolicy(key: string, bytes: Uint8Array): Policy {
  const { maxPolicyBytes } = configLimits;
  if (bytes.length > maxPolicyBytes)
    throw violation('record', key, `the policy of ${key} has ${bytes.length} bytes, the limit is ${maxPolicyBytes}`);
  const policy = parseRecord('policy', key, policyShape, () =>
    parseStrictJson(bytes, { maxItems: maxPolicyItems }),
  ) as Policy;
  for (const [field, needed] of dependentFields) {
    if (policy[field] !== undefined && policy[needed] === undefined)
      throw violation('record', key, `the policy of ${key} sets "${field}", which requires "${needed}"`, `/${field}`);
  }
  return policy;
}

/**
 * Like `parsePolicy`, but parses the schema anew on each access, and leaves it out of copies. A review keeps up to 64
 * policies while it waits, and a parsed schema can take 40 times as much memory as its text.
 */
export function parsePolicyLazily(key: string, bytes: Uint8Array): Policy {
  const { schema: _, ...settings } = parsePolicy(key, bytes);
  return Object.defineProperty(settings, 'schema', { get: schemaReader(bytes) });
}

function schemaReader(bytes: Uint8Array): () => Policy['schema'] {
  return () => (parseStrictJson(bytes, { allowsRepeats: true }) as Policy).schema;
}

/** Throws POLICY_VIOLATION unless `bytes` is a release record. */
export function parseRelease(key: string, bytes: Uint8Array): ReleaseRecord {
  const rules = { maxItems: maxReleaseItems, allowsRepeats: true };
  return parseRecord('release', key, releaseShape, () => parseStrictJson(bytes, rules)) as ReleaseRecord;
}

function parseRecord(kind: string, key: string, shape: z.ZodType, parse: () => unknown): unknown {
  let value: unknown;
  try {
    value = parse();
  } catch (error) {
    throw violation('record', key, `the ${kind} of ${key} ${(error as Error).message}`);
  }
  const { data, error } = shape.safeParse(value);
  // A misspelled key also causes an issue about the missing one.
  const issue = error?.issues.find(({ code }) => code === 'unrecognized_keys') ?? error?.issues[0];
  if (issue === undefined) return data;
  const path = issue.path.map((part) => `/${String(part)}`).join('');
  throw violation('record', key, `the ${kind} of ${key} is invalid${path && ` at ${path}`}: ${issue.message}`, path);
}
