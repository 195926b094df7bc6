import { createPublicKey } from 'node:crypto';
import { deleteIssuer, setIssuer } from '@conclave/client/admin';
import { getAccessRules } from '@conclave/client/internal';
import { pemFile } from '@conclave/files/input';
import { messageOf } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { clientFlags, parseCaFile, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { given, parsed, repeatable, required, text } from '../../command-line/flag.ts';
import { UsageError } from '../../exit.ts';
import { parseJson, readFlagFile } from '../../input.ts';
import { report, reportRemoved } from '../../output.ts';
import { warnIfResembling } from '../../unknown-names.ts';
import { formatRule, parseRule } from './claim-rules.ts';
import { revocationFlags, revokeAccess } from './revocation.ts';
import { labeledRows } from './tables.ts';

const list = command({
  summary: 'List the trusted issuers of JWTs.',
  flags: clientFlags,
  async run(flags) {
    const { issuers } = await withClient(flags, async ({ call, client }) => getAccessRules(client, call));
    const rows = issuers.flatMap(({ audience, issuer: iss, keysUrl, name, rules, signInScope, subjectClaim }) =>
      labeledRows(name, [
        `issuer ${iss}`,
        `audience ${audience}`,
        `keys ${keysUrl ?? 'stored in the cluster'}`,
        ...(subjectClaim === null ? [] : [`subject claim ${subjectClaim}`]),
        ...(signInScope === null ? [] : [`sign-in ${signInScope}`]),
        ...rules.map((rule) => `rule ${formatRule(rule)}`),
      ]),
    );
    report(flags, { issuers }, [['NAME', 'SETTINGS'], ...rows]);
  },
});

const set = command({
  summary: 'Create or replace an issuer, with all of its rules.',
  details: ['With --sign-in, AUD is the ID of a public client at the provider. See docs/operations/sign-in.md.'],
  arguments: ['NAME'],
  flags: {
    rule: required(repeatable(parsed('RULE', "'ROLE,… CLAIM=VALUE …'", (_label, rule) => parseRule(rule)))),
    issuer: required(text('ISS', 'expected iss claim')),
    audience: required(text('AUD', 'expected aud claim')),
    subjectClaim: { ...text('CLAIM', 'claim that names the principal, such as email'), defaultHelp: 'sub' },
    signIn: text('SCOPES', "let people sign in with these scopes, such as 'openid email groups'"),
    keysFile: {
      ...parsed('FILE', 'a JSON Web Key Set or PEM public keys', readKeySet),
      conflicts: ['keysUrl', 'keysCa', 'bearerFile'],
    },
    keysUrl: {
      ...text('URL', 'HTTPS URL of the key set or discovery document'),
      defaultHelp: 'ISS/.well-known/openid-configuration',
    },
    keysCa: parsed('FILE', 'CA certificates for --keys-url', readKeysCa),
    bearerFile: text('PATH', 'file on each member with a JWT for --keys-url'),
    ...revocationFlags,
  },
  async run(flags, name) {
    const { audience, bearerFile, keysCa: ca, keysFile: keys, keysUrl, signIn: signInScope, subjectClaim } = flags;
    const optional = given({ keys, keysUrl, ca, bearerFile, subjectClaim, signInScope });
    await revokeAccess(flags, async ({ call, client, write }) => {
      const { issuers } = await getAccessRules(client, call);
      warnIfResembling('issuer', name, issuers);
      await setIssuer(client, { name, issuer: flags.issuer, audience, rules: flags.rule, ...optional }, write);
      const before = issuers.find((each) => each.name === name)?.rules ?? [];
      reportRemoved('rule', before.map(formatRule), flags.rule.map(formatRule));
      return { data: { issuer: name }, line: `issuer ${name} set`, lost: 'permissions', concerns: isOf(name) };
    });
  },
});

const remove = command({
  summary: 'Stop accepting the JWTs of an issuer.',
  arguments: ['NAME'],
  flags: revocationFlags,
  async run(flags, name) {
    await revokeAccess(flags, async ({ client, write }) => {
      await deleteIssuer(client, name, write);
      return { data: { issuer: name }, line: `issuer ${name} deleted`, lost: 'credentials', concerns: isOf(name) };
    });
  },
});

export const issuer: Command = {
  summary: 'List, set or delete issuers of JWTs.',
  subcommands: { list, set, delete: remove },
};

function isOf(issuerName: string): (owner: string) => boolean {
  return (owner) => owner.startsWith(`${issuerName}/`);
}

function readKeysCa(label: string, path: string): string {
  const ca = parseCaFile(label, path);
  if (ca.length <= limits.maxIssuerDocumentBytes) return ca;
  throw new UsageError(
    `${label} may have at most ${limits.maxIssuerDocumentBytes} bytes of certificates, got ${ca.length}. ` +
      'Pass only the CA of the identity provider, or omit the flag for a public CA',
  );
}

/** Converts all PEM keys or certificates in a file. Any other text must already be a key set. */
function readKeySet(label: string, path: string): string {
  const content = readFlagFile(label, path, pemFile);
  if (!content.includes('-----BEGIN')) return parseJson(`${label} ${path}`, content).text;
  const blocks = content.split(/(?=-----BEGIN)/).filter((block) => block.startsWith('-----BEGIN'));
  try {
    return JSON.stringify({ keys: blocks.map((block) => createPublicKey(block).export({ format: 'jwk' })) });
  } catch (error) {
    throw new UsageError(`cannot read ${label} ${path}: ${messageOf(error)}`);
  }
}
