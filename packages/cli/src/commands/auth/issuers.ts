import { createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { deleteIssuer, getAccessRules, type IssuerDefinition, setIssuer } from '@conclave/client/admin';
import { limits } from '@conclave/client/internal';
import { parseCaFile } from '../../client.ts';
import type { Arguments } from '../../command.ts';
import { UsageError } from '../../exit.ts';
import { type Action, type Context, labeledRows, report } from './action.ts';
import { formatRule, parseRule } from './claim-rules.ts';
import { reportRevocation } from './revocation.ts';

export const issuerActions: readonly Action[] = [
  { name: 'issuer list', isReadOnly: true, help: 'List the trusted issuers of JWTs', prepare: () => list },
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
  const fetchFlag = ['keys-url', 'keys-ca', 'bearer-file'].find((flag) => parsed.has(flag));
  if (parsed.has('keys') && fetchFlag !== undefined) throw new UsageError(`--${fetchFlag} does not apply with --keys`);
  return {
    name,
    issuer: parsed.required('issuer'),
    audience: parsed.required('audience'),
    keys: readFile(parsed, 'keys', toKeySet),
    keysUrl: parsed.text('keys-url') ?? null,
    ca: parseKeysCa(parsed),
    bearerFile: parsed.text('bearer-file') ?? null,
    rules,
  };
}

function readFile(parsed: Arguments, flag: string, convert: (text: string) => string): string | null {
  const path = parsed.text(flag);
  try {
    // The decoder drops the byte order mark that Windows tools write.
    return path === undefined ? null : convert(new TextDecoder().decode(readFileSync(path)));
  } catch (error) {
    throw new UsageError(`--${flag}: cannot read ${path}: ${(error as Error).message}`);
  }
}

function parseKeysCa(parsed: Arguments): string | null {
  const ca = parseCaFile(parsed, 'keys-ca') ?? null;
  if (ca === null || ca.length <= limits.maxIssuerDocumentBytes) return ca;
  throw new UsageError(
    `--keys-ca may have at most ${limits.maxIssuerDocumentBytes} bytes of certificates, got ${ca.length}. ` +
      'Pass only the CA of the identity provider, or omit the flag for a public CA',
  );
}

/** Converts all PEM keys or certificates in the text. Any other text must already be a key set. */
function toKeySet(text: string): string {
  if (!text.includes('-----BEGIN')) return text;
  const blocks = text.split(/(?=-----BEGIN)/).filter((block) => block.startsWith('-----BEGIN'));
  return JSON.stringify({ keys: blocks.map((block) => createPublicKey(block).export({ format: 'jwk' })) });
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
