import { stat } from 'node:fs/promises';
import { type CreateTokenOptions, createToken, getAccessRules, revokeToken } from '@conclave/client/admin';
import { type OutputFile, openOutputFile } from '@conclave/output-file';
import type { Arguments } from '../../command.ts';
import { UsageError } from '../../exit.ts';
import { printError, printJson } from '../../output.ts';
import { type Action, type Context, formatTime, report } from './action.ts';
import { reportRevocation } from './revocation.ts';

const hourMs = 3_600_000;
const maxDays = 3_650;
const lifetimeFlags = ['days', 'hours', 'no-expiry'];

export const tokenFlags: readonly string[] = [...lifetimeFlags, 'note', 'out'];

export const tokenActions: readonly Action[] = [
  { name: 'token list', isReadOnly: true, help: 'List access tokens, without their secrets', prepare: () => list },
  {
    name: 'token create',
    operands: ['PRINCIPAL'],
    flags: [...tokenFlags, 'role'],
    help: 'Print a new access token. A new principal needs --role',
    prepare: (parsed, principal) => {
      const options = parseTokenOptions(parsed);
      return async (context) => {
        const roles = await resolveRoles(context, principal);
        await using file = await openTokenFile(parsed);
        const issued = await issueToken(context, principal, { ...options, ...roles }, file);
        if (parsed.flag('json')) printJson(issued);
      };
    },
  },
  {
    name: 'token revoke',
    operands: ['ID'],
    flags: ['now'],
    help: 'Revoke a token. --now ends all sessions of its principal',
    prepare: (_parsed, id) => async (context) => {
      const { call, client } = context;
      const principal = (await getAccessRules(client, call)).tokens.find((token) => token.id === id)?.principal;
      await revokeToken(client, id, call);
      await reportRevocation(context, { id, principal }, `token ${id} of ${principal} revoked`, {
        lost: 'credentials',
        concerns: (owner) => owner === principal,
      });
    },
  },
];

export function parseTokenOptions(parsed: Arguments): CreateTokenOptions {
  if (lifetimeFlags.filter((flag) => parsed.has(flag)).length > 1)
    throw new UsageError('use only one of --days, --hours and --no-expiry');
  const hours = parsed.number('hours', 1, 24 * maxDays) ?? 24 * parsed.number('days', 1, maxDays, 90);
  return { ttlMs: parsed.flag('no-expiry') ? null : hours * hourMs, note: parsed.text('note') ?? '' };
}

/** Roles belong to the principal, so a different `--role` would silently change what its other tokens may do. */
async function resolveRoles({ call, client, parsed }: Context, principal: string): Promise<CreateTokenOptions> {
  const roles = parsed.texts('role');
  const current = (await getAccessRules(client, call)).principals.find(({ name }) => name === principal)?.roles;
  if (current === undefined) {
    if (roles.length === 0) throw new UsageError(`--role is required, because ${principal} is a new principal`);
    return { roles };
  }
  if (roles.length === 0 || roles.toSorted().join() === current.toSorted().join()) return {};
  throw new UsageError(
    `all tokens of ${principal} have the roles [${current.join(', ')}]: use another name, or \`auth principal set\``,
  );
}

/** Opens `--out`. Call it before any change, so that a bad path does not leave an unusable token behind. */
export async function openTokenFile(parsed: Arguments): Promise<OutputFile | null> {
  const path = parsed.text('out');
  if (path === undefined) return null;
  // An existing file keeps its permissions, which may let an application's group read it.
  const existing = await stat(path).catch(() => null);
  if (existing?.isFile() === true && (existing.mode & 0o004) !== 0 && process.platform !== 'win32') {
    throw new UsageError(`--out: every user can read ${path}; delete it or run chmod o-r first`);
  }
  return openOutputFile(path);
}

/** Creates a token and writes it to `file` or standard output. Returns the fields to print under `--json`. */
export async function issueToken(
  { call, client, parsed }: Context,
  principal: string,
  options: CreateTokenOptions,
  file: OutputFile | null,
): Promise<object> {
  const { expiresAt, id, token } = await createToken(client, principal, { ...options, ...call });
  await file?.write(Buffer.from(`${token}\n`));
  await file?.commit();
  if (!parsed.flag('json')) {
    printError(`created token ${id} for ${principal}, expires ${formatTime(expiresAt)}. It cannot be shown again.`);
    if (file === null) console.log(token);
  }
  return { id, principal, expiresAt, ...(file === null ? { token } : { file: parsed.text('out') }) };
}

async function list({ call, client, parsed }: Context): Promise<void> {
  const { tokens } = await getAccessRules(client, call);
  const rows = tokens.map(({ createdAt, expiresAt, id, note, principal }) => {
    const hasExpired = expiresAt !== null && expiresAt.getTime() <= Date.now();
    return [id, principal, formatTime(createdAt), hasExpired ? 'expired' : formatTime(expiresAt), note];
  });
  report(parsed, { tokens }, [['ID', 'PRINCIPAL', 'CREATED', 'EXPIRES', 'NOTE'], ...rows]);
}
