import { isDeepStrictEqual } from 'node:util';
import { inspectConfig, type Policy, type Schema, updatePolicy } from '@conclave/config';
import {
  configLimits,
  describeApprover,
  type PolicyResult,
  policyKey,
  rolloutDefaults,
} from '@conclave/config/internal';
import { formatDuration, secretPaths, stringifyJson } from '@conclave/formats';
import { reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { duration, given, integer, parsed, repeatable, text, toggle } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { type Cell, printJson, printLine, report, reportRemoved, warnOnce } from '../../output.ts';
import { type DocumentFlags, documentFlags, mayWrite, notFound, withDocument } from './document.ts';
import { exactValue, readDocumentFile, readDocumentFromStdin } from './document-files.ts';
import { checkPolicyNames } from './policy-names.ts';
import { parseRecipient, storeSchemaAndEncrypt } from './secrets.ts';

export const schema: Command = command({
  summary: 'Print or store the JSON Schema that every value of the document must match.',
  details: [
    'FILE has a schema of draft 2020-12 or draft 7 as JSON or YAML. Pass - to read stdin.',
    'The schema must accept the stored value.',
  ],
  json: '{name,schema,revision?}',
  arguments: ['NAME', '[FILE]'],
  mayBeStdin: '[FILE]',
  flags: {
    clear: toggle('remove the schema'),
    encrypt: toggle('also encrypt the stored values of the fields that FILE marks as secret, without a release'),
    reason,
    ...documentFlags,
  },
  async run(flags, name, file) {
    if (file !== undefined && flags.clear) throw new UsageError('FILE cannot be combined with --clear');
    if (file === undefined && flags.encrypt) throw new UsageError('--encrypt requires FILE');
    const wanted = file === undefined ? undefined : await readSchema(file);
    if (wanted === undefined && !flags.clear) return printSchema(flags, name);
    let hadSchema = true;
    const change = (stored: Policy): Policy => {
      hadSchema = stored.schema !== undefined;
      return given({ ...stored, schema: wanted });
    };
    const { revision } =
      flags.encrypt && wanted !== undefined
        ? await storeSchemaAndEncrypt(flags, name, wanted)
        : await changePolicy(flags, name, change);
    const line = `${flags.clear ? 'removed' : 'stored'} the schema of ${name} at revision ${revision}`;
    report(
      flags,
      { name, schema: wanted ?? null, revision },
      flags.clear && !hadSchema ? `${name} has no schema` : line,
    );
  },
});

export const policy: Command = command({
  summary: 'Print or change how the document is approved and rolled out.',
  details: [
    'A step is a label such as tier=canary, or a share of the instances such as 5%. The last step is 100%.',
    'Settings that you leave out stay as they are, unless you pass --clear. A repeatable flag replaces its whole list.',
  ],
  json: [
    '{name,policy:{schema?,approval?,people?,allowedAuthors?,rollout?,recipients?},revision?}',
    'rollout is {steps,bakeMs,maxFailedPercent}.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: {
    approval: text('ROLE', 'require approval by a second principal with this role'),
    people: text('ISSUER', 'require the author and the approver to be two people who sign in with this issuer'),
    allowAuthor: repeatable(text('PRINCIPAL', 'with --people, also let this principal propose, such as a CI job')),
    steps: parsed('A,B', 'roll out in these steps', (_label, steps) => steps.split(',').map((step) => step.trim())),
    bakeMs: {
      ...duration('how long an instance must stay healthy to pass', 0, configLimits.maxBakeMs),
      defaultHelp: formatDuration(rolloutDefaults.bakeMs),
    },
    maxFailedPercent: {
      ...integer('N', 'roll back if more than N percent of the selected instances fail', 0, 99),
      defaultHelp: `${rolloutDefaults.maxFailedPercent}`,
    },
    recipient: repeatable(parsed('AGE_KEY', 'encrypt secret fields for this public key', parseRecipient)),
    clear: toggle('remove all settings but the schema, and the recipients that it needs'),
    reason,
    ...documentFlags,
  },
  async run(flags, name) {
    const { allowAuthor, approval, bakeMs, clear, maxFailedPercent, people, recipient, steps } = flags;
    const [allowedAuthors, recipients] = [allowAuthor, recipient].map((list) => (list.length === 0 ? undefined : list));
    const replaced = given({ approval, people, allowedAuthors, recipients });
    const settings = given({ steps, bakeMs, maxFailedPercent });
    const changesRollout = Object.keys(settings).length > 0;
    if (!changesRollout && Object.keys(replaced).length === 0 && !clear) {
      const stored = await readPolicy(flags, name);
      if (stored === null) throw new NegativeResult(`${name} has no policy`);
      return report(flags, { name, policy: stored }, policyRows(stored));
    }
    const result = await changePolicy(flags, name, (stored) => {
      const kept: Policy = { ...(clear ? cleared(stored) : stored), ...replaced };
      if (!changesRollout) return kept;
      const rollout = { steps: [], ...rolloutDefaults, ...kept.rollout, ...settings };
      if (rollout.steps.length === 0) throw new UsageError(`${name} has no rollout yet, so --steps is required`);
      return { ...kept, rollout };
    });
    report(flags, { name, ...result }, policyRows(result.policy ?? {}));
  },
});

function cleared({ recipients, schema: kept }: Policy): Policy {
  return given({ schema: kept, recipients: secretPaths(kept).length > 0 ? recipients : undefined });
}

async function readSchema(file: string): Promise<Schema> {
  const label = file === '-' ? 'the schema' : file;
  // The member checks it.
  return exactValue(label, await (file === '-' ? readDocumentFromStdin(label) : readDocumentFile(file))) as Schema;
}

async function printSchema(flags: DocumentFlags, name: string): Promise<void> {
  const stored = (await readPolicy(flags, name))?.schema;
  if (stored === undefined) throw new NegativeResult(`${name} has no schema`);
  if (flags.json) printJson({ name, schema: stored });
  else for (const line of stringifyJson(stored, 2).split('\n')) printLine(line);
}

async function readPolicy(flags: DocumentFlags, name: string): Promise<Policy | null> {
  return withDocument(flags, name, async ({ call, client }) => (await inspectConfig(client, name, call)).policy);
}

/** Removes the policy together with its last setting. */
async function changePolicy(
  flags: DocumentFlags,
  name: string,
  change: (stored: Policy) => Policy,
): Promise<PolicyResult> {
  const changeOrRemove = (stored: Policy | null): Policy | null => {
    const changed = change(stored ?? {});
    return Object.keys(changed).length === 0 ? null : changed;
  };
  return withDocument(flags, name, async (connection) => {
    const { call, client, write } = connection;
    const stored = await inspectConfig(client, name, call);
    const wanted = changeOrRemove(stored.policy);
    if (wanted === null && stored.policy === null && stored.text === null) throw notFound(flags, name);
    await checkPolicyNames(connection, name, stored, wanted ?? {});
    if (isDeepStrictEqual(wanted, stored.policy) && (await mayWrite(connection, policyKey(stored.key))))
      return { revision: stored.revisions.policy || stored.revision, policy: wanted };
    const result = await updatePolicy(client, name, changeOrRemove, write);
    const [before, after] = [stored.policy, result.policy];
    reportRemoved('allowed author', before?.allowedAuthors ?? [], after?.allowedAuthors ?? []);
    reportRemoved('step', before?.rollout?.steps ?? [], after?.rollout?.steps ?? []);
    reportRemoved('recipient', before?.recipients ?? [], after?.recipients ?? []);
    if (stored.text === null && result.policy !== null) warnOnce(`${name} has a policy now, but no document yet`);
    return result;
  });
}

function policyRows(shown: Policy): Cell[][] {
  const { allowedAuthors = [], approval, recipients = [], rollout, schema: stored } = shown;
  return [
    ['schema', stored === undefined ? 'none' : 'JSON Schema'],
    ['approval', approval === undefined ? 'none' : describeApprover(shown)],
    ...allowedAuthors.map((author) => ['allowed author', author]),
    ['steps', rollout?.steps.join(',') ?? 'none'],
    ...(rollout === undefined ? [] : [['bake time', formatDuration(rollout.bakeMs)]]),
    ...(rollout === undefined ? [] : [['max failed', `${rollout.maxFailedPercent}%`]]),
    ...secretPaths(stored).map((path) => ['secret field', path || '/']),
    ...recipients.map((recipient) => ['recipient', recipient]),
  ];
}
