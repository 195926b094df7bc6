import { stat } from 'node:fs/promises';
import { createToken, revokeToken } from '@conclave/client/admin';
import { getAccessRules } from '@conclave/client/internal';
import { type OutputFile, openOutputFile } from '@conclave/files/output';
import { dayMs } from '@conclave/formats';
import {
  type ClientFlags,
  type Connection,
  clientFlags,
  reason,
  type WriteConnection,
  withClient,
} from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { duration, type FlagTable, repeatable, text, withDefault } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { printError, printJson, report } from '../../output.ts';
import { warnIfResembling } from '../../unknown-names.ts';
import { revocationFlags, revokeAccess } from './revocation.ts';
import { formatTime } from './tables.ts';

const ttl = withDefault(duration('lifetime of the token, or "never"', 60_000, 3_650 * dayMs), 90 * dayMs);

interface TokenFlags extends ClientFlags {
  /** `null` if the token never expires. */
  readonly ttlMs: number | null;
  readonly note: string | undefined;
  readonly out: string | undefined;
  readonly reason: string | undefined;
}

/** The flags of a command that creates a token. */
export const tokenFlags: FlagTable<TokenFlags> = {
  ttlMs: { ...ttl, read: (label, texts) => (texts.join() === 'never' ? null : ttl.read(label, texts)) },
  note: text('TEXT', 'description of the token'),
  out: { ...text('FILE', 'write the token to a private file'), defaultHelp: 'standard output' },
  reason,
  ...clientFlags,
};

const list = command({
  summary: 'List access tokens, without their secrets.',
  flags: clientFlags,
  async run(flags) {
    const { tokens } = await withClient(flags, async ({ call, client }) => getAccessRules(client, call));
    const rows = tokens.map(({ createdAt, expiresAt, id, note, principal }) => {
      const hasExpired = expiresAt !== null && expiresAt.getTime() <= Date.now();
      return [id, principal, formatTime(createdAt), hasExpired ? 'expired' : formatTime(expiresAt), note];
    });
    report(flags, { tokens }, [['ID', 'PRINCIPAL', 'CREATED', 'EXPIRES', 'NOTE'], ...rows]);
  },
});

const create = command({
  summary: 'Create an access token and print it. A new principal needs --role.',
  arguments: ['PRINCIPAL'],
  flags: { role: repeatable(text('ROLE', 'a role of the principal')), ...tokenFlags },
  async run(flags, principal) {
    await withClient(flags, async (connection) => {
      const roles = await resolveRoles(connection, principal, flags.role);
      await using file = await openTokenFile(flags.out);
      const issued = await issueToken(flags, connection, principal, roles, file);
      if (flags.json) printJson(issued);
    });
  },
});

const revoke = command({
  summary: 'Revoke a token. --now ends all sessions of its principal.',
  arguments: ['ID'],
  flags: revocationFlags,
  async run(flags, id) {
    await revokeAccess(flags, async ({ call, client, write }) => {
      const principal = (await getAccessRules(client, call)).tokens.find((each) => each.id === id)?.principal;
      await revokeToken(client, id, write);
      const line = `token ${id} of ${principal} revoked`;
      return { data: { id, principal }, line, lost: 'credentials', concerns: (owner) => owner === principal };
    });
  },
});

export const token: Command = {
  summary: 'List, create or revoke access tokens.',
  subcommands: { list, create, revoke },
};

type Roles = { readonly roles?: readonly string[] };

/** Roles belong to the principal, so a different `--role` would silently change what its other tokens may do. */
async function resolveRoles({ call, client }: Connection, principal: string, roles: string[]): Promise<Roles> {
  const { blocked, principals } = await getAccessRules(client, call);
  if (blocked.includes(principal))
    throw new NegativeResult(
      `${principal} is blocked, so the token would not work: revoke its old tokens, and unblock it`,
    );
  warnIfResembling('principal', principal, principals);
  const current = principals.find(({ name }) => name === principal)?.roles;
  if (current === undefined) {
    if (roles.length === 0) throw new UsageError(`--role is required, because ${principal} is a new principal`);
    return { roles };
  }
  if (roles.length === 0 || roles.toSorted().join() === current.toSorted().join()) return {};
  throw new UsageError(
    `all tokens of ${principal} have the roles [${current.join(', ')}]: use another name, or \`principal set\``,
  );
}

/** Opens `--out`. Call it before any change, so that a bad path does not leave an unusable token behind. */
export async function openTokenFile(path: string | undefined): Promise<OutputFile | null> {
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
  flags: TokenFlags,
  { client, write }: WriteConnection,
  principal: string,
  roles: Roles,
  file: OutputFile | null,
): Promise<object> {
  const { note = '', ttlMs } = flags;
  const { expiresAt, id, token: secret } = await createToken(client, principal, { ttlMs, note, ...roles, ...write });
  await file?.write(Buffer.from(`${secret}\n`));
  await file?.commit();
  if (!flags.json) {
    printError(`created token ${id} for ${principal}, expires ${formatTime(expiresAt)}. It cannot be shown again.`);
    if (file === null) console.log(secret);
  }
  return { id, principal, expiresAt, ...(file === null ? { token: secret } : { file: flags.out }) };
}
