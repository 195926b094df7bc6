import { createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type ClaimRule, deleteIssuer, getAccessRules, type IssuerDefinition, setIssuer } from '@conclave/client/admin';
import type { Arguments } from '../../command.ts';
import { UsageError } from '../../exit.ts';
import { type Action, type Context, labeledRows, report } from './action.ts';
import { reportRevocation } from './revocation.ts';

export const issuerActions: readonly Action[] = [
  { name: 'issuer list', help: 'List the trusted issuers of JWTs', prepare: () => list },
  {
    name: 'issuer set',
    operands: ['NAME'],
    flags: ['issuer', 'audience', 'rule', 'keys', 'keys-url', 'keys-ca', 'bearer-file', 'now'],
    help: 'Create or replace an issuer, with all of its rules',
    prepare: (parsed, name) => {
      const issuer = parseIssuer(parsed, name);
      return async (context) => {
        await setIssuer(context.client, issuer, context.call);
        await reportRevocation(context, { issuer: name }, `issuer ${name} set`, {
          lost: 'permissions',
          concerns: (owner) => owner.startsWith(`${name}/`),
        });
      };
    },
  },
  {
    name: 'issuer delete',
    operands: ['NAME'],
    flags: ['now'],
    help: 'Stop accepting its JWTs',
    prepare: (_parsed, name) => async (context) => {
      await deleteIssuer(context.client, name, context.call);
      await reportRevocation(context, { issuer: name }, `issuer ${name} deleted`, {
        lost: 'credentials',
        concerns: (owner) => owner.startsWith(`${name}/`),
      });
    },
  },
];

function parseIssuer(parsed: Arguments, name: string): IssuerDefinition {
  if (!parsed.has('rule')) throw new UsageError('--rule is required');
  const rules = parsed.texts('rule').map(parseRule);
  if (parsed.has('keys') === parsed.has('keys-url')) throw new UsageError('use exactly one of --keys and --keys-url');
  return {
    name,
    issuer: parsed.required('issuer'),
    audience: parsed.required('audience'),
    keys: readFile(parsed, 'keys', toKeySet),
    keysUrl: parsed.text('keys-url') ?? null,
    ca: readFile(parsed, 'keys-ca', String),
    bearerFile: parsed.text('bearer-file') ?? null,
    rules,
  };
}

function readFile(parsed: Arguments, flag: string, convert: (text: string) => string): string | null {
  const path = parsed.text(flag);
  try {
    return path === undefined ? null : convert(readFileSync(path, 'utf8'));
  } catch (error) {
    throw new UsageError(`--${flag}: cannot read ${path}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

function toKeySet(text: string): string {
  return text.includes('-----BEGIN')
    ? JSON.stringify({ keys: [createPublicKey(text).export({ format: 'jwk' })] })
    : text;
}

/** Parses `ROLE,ROLE CLAIM=VALUE CLAIM=VALUE`. A value may contain spaces. */
function parseRule(text: string): ClaimRule {
  const [roles = '', ...conditions] = text.trim().split(/\s+(?=[^\s=]+=)/);
  const claims = new Map(conditions.map((condition) => condition.split(/=(.*)/s, 2) as [string, string]));
  if (
    /[\s=]/.test(roles) ||
    claims.size === 0 ||
    claims.size < conditions.length ||
    [...claims.values()].includes('')
  ) {
    throw new UsageError(
      `--rule must be roles and distinct claims, such as 'deploy repository_id=42', got ${JSON.stringify(text)}`,
    );
  }
  return { roles: roles.split(','), claims: Object.fromEntries(claims) };
}

export function formatRule({ claims, roles }: ClaimRule): string {
  return [roles.join(), ...Object.entries(claims).map(([name, value]) => `${name}=${value}`)].join(' ');
}

async function list({ call, client, parsed }: Context): Promise<void> {
  const { issuers } = await getAccessRules(client, call);
  const rows = issuers.flatMap(({ audience, issuer, keysUrl, name, rules }) =>
    labeledRows(name, [
      `issuer ${issuer}`,
      `audience ${audience}`,
      `keys ${keysUrl ?? 'stored in the cluster'}`,
      ...rules.map((rule) => `rule ${formatRule(rule)}`),
    ]),
  );
  report(parsed, { issuers }, [['NAME', 'SETTINGS'], ...rows]);
}
