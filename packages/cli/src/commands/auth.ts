import { clientOptions, parseReason, parseTimeout, reasonOption, withClient } from '../client.ts';
import type { Arguments, Command, Option } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import type { Action, Work } from './auth/action.ts';
import { auditActions } from './auth/audit.ts';
import { issuerActions } from './auth/issuers.ts';
import { modeActions } from './auth/mode.ts';
import { principalActions } from './auth/principals.ts';
import { recoveryActions } from './auth/recovery.ts';
import { roleActions } from './auth/roles.ts';
import { tokenActions } from './auth/tokens.ts';

const actions: readonly Action[] = [
  ...modeActions,
  ...roleActions,
  ...tokenActions,
  ...principalActions,
  ...issuerActions,
  ...auditActions,
  ...recoveryActions,
];

/** Flags that only some subcommands accept. */
const actionOptions: Readonly<Record<string, Option>> = {
  role: { type: 'string', multiple: true, value: 'ROLE', help: 'token create, principal set: a role of the principal' },
  days: { type: 'string', value: 'N', help: 'lifetime of a new token', default: '90' },
  hours: { type: 'string', value: 'N', help: 'lifetime of a new token' },
  'no-expiry': { type: 'boolean', help: 'create a token that never expires' },
  note: { type: 'string', value: 'TEXT', help: 'description of a new token' },
  out: { type: 'string', value: 'FILE', help: 'write a new token to a private file', default: 'standard output' },
  now: { type: 'boolean', help: 'end the affected holds and waits at once; only fencing then protects the resources' },
  issuer: { type: 'string', value: 'ISS', help: 'issuer set: expected iss claim' },
  audience: { type: 'string', value: 'AUD', help: 'issuer set: expected aud claim' },
  rule: { type: 'string', multiple: true, value: 'RULE', help: "issuer set: 'ROLE,… CLAIM=VALUE …'" },
  keys: { type: 'string', value: 'FILE', help: 'issuer set: a JSON Web Key Set or PEM public keys' },
  'keys-url': {
    type: 'string',
    value: 'URL',
    help: 'issuer set: HTTPS URL of the key set or discovery document',
    default: 'ISS/.well-known/openid-configuration',
  },
  'keys-ca': { type: 'string', value: 'FILE', help: 'issuer set: CA certificates for --keys-url' },
  'bearer-file': { type: 'string', value: 'PATH', help: 'issuer set: file on each member with a JWT for --keys-url' },
  yes: { type: 'boolean', short: 'y', help: 'enforce: do not prompt for confirmation' },
  subject: { type: 'string', value: 'NAME', help: 'audit: rules, members, settings, locks or sessions' },
  limit: { type: 'string', value: 'N', help: 'audit: maximum number of entries', default: '100' },
  before: { type: 'string', value: 'REVISION', help: 'audit: show only earlier entries' },
  'revoke-others': { type: 'boolean', help: 'recover: revoke all earlier admin credentials' },
};

export const auth: Command = {
  name: 'auth',
  usage: [...new Set(actions.map(({ name }) => name.replace(/ .*/, ' …')))].join(' | '),
  summary: [
    'Manage roles, tokens and access control.',
    '',
    ...actions.map((action) => `  ${synopsis(action).padEnd(26)} ${action.help}`),
    '',
    "A GRANT is one argument, such as 'keys read,write payments/' or 'cluster read':",
    '  keys read,write SCOPE',
    '  locks|semaphores|elections read,hold,revoke SCOPE',
    '  sessions read,revoke',
    '  cluster read,operate',
    'SCOPE is a name, a prefix that ends with / or *, a range FROM .. TO, or * for all.',
    '',
    'Every subcommand except whoami requires the admin role. See docs/operations/security.md.',
  ].join('\n'),
  options: {
    ...actionOptions,
    ...reasonOption,
    ...clientOptions,
  },
  subcommandFlags: Object.fromEntries(
    actions.map(({ flags = [], isReadOnly, name }) => [name, isReadOnly === true ? flags : [...flags, 'reason']]),
  ),
  subcommandOf: (parsed) => findAction(parsed)?.name,
  run: async (parsed) => {
    const work = prepare(parsed);
    const call = { timeoutMs: parseTimeout(parsed), ...parseReason(parsed) };
    await withClient(parsed, async (client) => work({ call, client, parsed }));
    return exitCode.ok;
  },
};

function synopsis({ name, operands = [] }: Action): string {
  return [name, ...operands].join(' ');
}

function findAction({ positionals }: Arguments): Action | undefined {
  return actions.find(({ name }) => name.split(' ').every((word, i) => word === positionals[i]));
}

function prepare(parsed: Arguments): Work {
  const { positionals } = parsed;
  const action = findAction(parsed);
  if (action === undefined) {
    const related = actions.filter(({ name }) => name.startsWith(`${positionals[0]} `));
    throw new UsageError(`expected a subcommand: ${related.map(synopsis).join(' | ') || auth.usage}`);
  }
  const { name, operands = [] } = action;
  const values = positionals.slice(name.split(' ').length);
  const isVariadic = operands.at(-1)?.endsWith('…') === true;
  if (values.length < operands.length || (values.length > operands.length && !isVariadic)) {
    throw new UsageError(`usage: conclave auth ${synopsis(action)}`);
  }
  return action.prepare(parsed, ...values);
}
