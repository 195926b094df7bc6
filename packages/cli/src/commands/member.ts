import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, ClusterStatus } from '@conclave/client';
import { addMember, listMembers, type MemberRecord, perform, setMemberRole } from '@conclave/client/admin';
import type { Progress } from '@conclave/server';
import { clientOptions, parseReason, parseTarget, parseTimeout, reasonOption, withClient } from '../client.ts';
import { describeCatchUp, surveyCluster } from '../cluster-survey.ts';
import { type Arguments, type Command, parseInteger, runSubcommand, type Subcommand } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printError, printJson, printTable } from '../output.ts';
import { withProgress } from '../progress-line.ts';

const subcommands: Readonly<Record<string, Subcommand>> = {
  list,
  add,
  update,
  promote: async (parsed) => setRole(parsed, 'voter'),
  demote: async (parsed) => setRole(parsed, 'learner'),
  remove: async (parsed) => setRole(parsed, 'removed'),
  replace,
};

export const member: Command = {
  name: 'member',
  usage: 'list | add URLS | update ID | promote ID | demote ID | remove ID | replace ID [URLS]',
  summary: [
    'Manage cluster membership.',
    '',
    '  list     List members with their desired and current roles',
    '  add      Add a member and print a token for `conclave server --data DIR --join TOKEN`',
    "  update   Change a member's name or URLs",
    '  promote  Make a learner a voter once it has caught up',
    '  demote   Make a voter a learner, which replicates the log but does not vote',
    '  remove   Remove a member permanently. Its ID is never reused',
    '  replace  Print the token for a new member, and wait until it has taken over the role of member ID',
    '',
    'URLS is CLIENT_URL,PEER_URL. Without them, replace reuses the addresses of member ID, which must be down.',
  ].join('\n'),
  options: {
    name: { type: 'string', value: 'TEXT', help: 'display name of the member' },
    learner: { type: 'boolean', help: 'add: join as a non-voting learner' },
    'client-url': { type: 'string', value: 'URL', help: 'update: new client URL' },
    'peer-url': { type: 'string', value: 'URL', help: 'update: new peer URL' },
    wait: { type: 'boolean', help: 'add, promote, demote, remove: wait for the change to take effect' },
    ...reasonOption,
    ...clientOptions,
    'timeout-ms': {
      type: 'string',
      value: 'MS',
      help: 'command timeout',
      default: '10000, or 600000 when waiting',
    },
  },
  subcommandFlags: {
    list: [],
    add: ['name', 'learner', 'wait', 'reason'],
    update: ['name', 'client-url', 'peer-url', 'reason'],
    promote: ['wait', 'reason'],
    demote: ['wait', 'reason'],
    remove: ['wait', 'reason'],
    replace: ['name', 'reason'],
  },
  run: async (parsed) => runSubcommand(subcommands, parsed),
};

const pollMs = 200;
/** Long enough for an operator to start the new member and for it to catch up. */
const waitTimeoutMs = 600_000;
const maxTimeoutMs = 3_600_000;
const maxMemberId = 2 ** 32 - 1;

type Role = 'voter' | 'learner' | 'removed';
type Urls = Pick<MemberRecord, 'clientUrl' | 'peerUrl'>;

export async function list(parsed: Arguments): Promise<number> {
  expectArguments(parsed, 0, 'list');
  const timeoutMs = parseTimeout(parsed);
  await using survey = await surveyCluster(await parseTarget(parsed), timeoutMs);
  const { client, status } = survey;
  const recorded = await listMembers(client, { timeoutMs });
  const catchUp = await describeCatchUp(client, status, timeoutMs);
  const members = recorded.members
    .map((record) => ({ ...record, current: status.members.find(({ id }) => id === record.id) }))
    // Keep showing a removed member until it has left the Raft configuration.
    .filter(({ current, role }) => role !== 'removed' || current !== undefined)
    .map(({ clientUrl, current, id, name, peerUrl, role: desiredRole }) => {
      return {
        id,
        name,
        desiredRole,
        membership: current?.membership ?? null,
        role: current?.role ?? null,
        clientUrl,
        peerUrl,
      };
    });
  if (parsed.flag('json')) {
    printJson({ leaseReads: recorded.leaseReads, members });
    return exitCode.ok;
  }
  printTable([
    ['ID', 'NAME', 'DESIRED', 'CURRENT', 'ROLE', 'CLIENT URL', 'PEER URL', 'CATCH-UP'],
    ...members.map(({ clientUrl, id, name, peerUrl, role, membership, desiredRole }) => [
      `${id}`,
      name,
      desiredRole,
      membership ?? '-',
      role ?? '-',
      clientUrl,
      peerUrl,
      catchUp.get(id) ?? '-',
    ]),
  ]);
  return exitCode.ok;
}

async function add(parsed: Arguments): Promise<number> {
  const [urls] = expectArguments(parsed, 1, 'add CLIENT_URL,PEER_URL');
  const role = parsed.flag('learner') ? 'learner' : 'voter';
  return withClient(parsed, async (client) => {
    const memberId = await register(client, parsed, parseUrls(urls), role);
    if (!parsed.flag('wait')) return exitCode.ok;
    if (!(await waitForRole(client, parsed, memberId, role))) return exitCode.unavailable;
    if (!parsed.flag('json')) printError(`Member ${memberId} ${roleMessages[role]}.`);
    return exitCode.ok;
  });
}

/** Returns the new member's ID. Prints the join token right away, so the member can be started during `--wait`. */
async function register(client: Client, parsed: Arguments, urls: Urls, role: 'voter' | 'learner'): Promise<number> {
  const name = parsed.text('name');
  const { id: memberId, token } = await addMember(client, {
    ...urls,
    role,
    ...(name === undefined ? {} : { name }),
    timeoutMs: parseTimeout(parsed),
    ...parseReason(parsed),
  });
  if (parsed.flag('json')) {
    printJson({ id: memberId, token });
  } else {
    console.log(token);
    console.error(
      `Member ${memberId} added. Start it with: conclave server --data DIR --join TOKEN\nKeep the token secret: anyone who has it can join as this member. It expires in a day.`,
    );
  }
  return memberId;
}

async function update(parsed: Arguments): Promise<number> {
  const [id] = expectArguments(parsed, 1, 'update ID');
  const memberId = parseId(id);
  const name = parsed.text('name') ?? null;
  const [clientUrl, peerUrl] = [parsed.text('client-url') ?? null, parsed.text('peer-url') ?? null];
  if (name === null && clientUrl === null && peerUrl === null) {
    throw new UsageError('update requires --name, --client-url or --peer-url');
  }
  const operation = { type: 'memberUpdate', member: memberId, name, clientUrl, peerUrl } as const;
  const options = { timeoutMs: parseTimeout(parsed), ...parseReason(parsed) };
  const { changed } = await withClient(parsed, async (client) => perform(client, operation, options));
  if (parsed.flag('json')) printJson({ id: memberId, changed });
  else console.log(changed ? `member ${memberId} updated` : `member ${memberId} unchanged`);
  return exitCode.ok;
}

const roleMessages: Readonly<Record<Role, string>> = {
  voter: 'is a voter',
  learner: 'is a learner',
  removed: 'has been removed',
};

async function setRole(parsed: Arguments, role: Role): Promise<number> {
  const [id] = expectArguments(parsed, 1, `${parsed.positionals[0]} ID`);
  const memberId = parseId(id);
  return withClient(parsed, async (client) => {
    const changed = await setDesiredRole(client, parsed, memberId, role);
    if (parsed.flag('wait') && !(await waitForRole(client, parsed, memberId, role))) return exitCode.unavailable;
    if (parsed.flag('json')) printJson({ id: memberId, changed });
    else if (parsed.flag('wait')) console.log(`member ${memberId} ${roleMessages[role]}`);
    else console.log(`member ${memberId}: desired role ${changed ? 'set to' : 'is already'} ${role}`);
    return exitCode.ok;
  });
}

async function replace(parsed: Arguments): Promise<number> {
  const [, id, text, ...extra] = parsed.positionals;
  if (id === undefined || extra.length > 0)
    throw new UsageError('usage: conclave member replace ID [CLIENT_URL,PEER_URL]');
  const oldId = parseId(id);
  const newUrls = text === undefined ? null : parseUrls(text);
  return withClient(parsed, async (client) => {
    const { members } = await listMembers(client, { timeoutMs: parseTimeout(parsed) });
    const oldRecord = members.find((record) => record.id === oldId && record.role !== 'removed');
    if (oldRecord === undefined) {
      console.error(`conclave member: member ${oldId} not found`);
      return exitCode.negative;
    }
    const role = oldRecord.role === 'learner' ? 'learner' : 'voter';
    const urls = newUrls ?? { clientUrl: oldRecord.clientUrl, peerUrl: oldRecord.peerUrl };
    // Two members cannot share an address, so the old one must go first. Other URLs could be refused after that.
    const isInPlace = urls.clientUrl === oldRecord.clientUrl && urls.peerUrl === oldRecord.peerUrl;
    if (isInPlace) await removeStopped(client, parsed, oldId);
    const newId = await register(client, parsed, urls, role);
    if (!(await waitForRole(client, parsed, newId, role))) {
      if (!isInPlace)
        console.error(`Once member ${newId} has caught up, finish with \`conclave member remove ${oldId}\`.`);
      return exitCode.unavailable;
    }
    await setDesiredRole(client, parsed, oldId, 'removed');
    if (!(await waitForRole(client, parsed, oldId, 'removed'))) return exitCode.unavailable;
    if (parsed.flag('json')) printJson({ id: newId, replaced: oldId });
    else console.log(`member ${newId} has replaced member ${oldId}`);
    return exitCode.ok;
  });
}

/** Refuses a member that still works, so that a mistyped ID cannot cost the cluster its majority. */
async function removeStopped(client: Client, parsed: Arguments, memberId: number): Promise<void> {
  const { members } = await client.status({ timeoutMs: parseTimeout(parsed) });
  if (members.some(({ id, role }) => id === memberId && role !== 'unreachable')) {
    throw new UsageError(`member ${memberId} is still running: stop it first, or give the new member other URLs`);
  }
  await setDesiredRole(client, parsed, memberId, 'removed');
}

async function setDesiredRole(client: Client, parsed: Arguments, memberId: number, role: Role): Promise<boolean> {
  const options = { timeoutMs: parseTimeout(parsed), ...parseReason(parsed) };
  return setMemberRole(client, memberId, role, options);
}

/** Polls until the member has the role. On timeout, prints an error and returns false. */
async function waitForRole(client: Client, parsed: Arguments, memberId: number, role: Role): Promise<boolean> {
  const timeoutMs = parsed.number('timeout-ms', 1, maxTimeoutMs, waitTimeoutMs);
  const hasRole = await withProgress(parsed, async (onProgress) => {
    const deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      const remainingMs = deadlineMs - performance.now();
      if (remainingMs <= 0) return false;
      const { leader, members } = await client.status({ timeoutMs: remainingMs });
      const target = members.find(({ id }) => id === memberId);
      if (role === 'removed' ? target === undefined : target?.membership === role) return true;
      const total = members.find(({ id }) => id === leader)?.commit ?? null;
      onProgress?.(role === 'removed' ? removalProgress(memberId) : catchUpProgress(memberId, target, total));
      await sleep(Math.min(pollMs, remainingMs));
    }
  });
  if (hasRole) return true;
  console.error(`conclave member: timed out after ${timeoutMs} ms waiting for member ${memberId}`);
  console.error('The change continues in the background. Follow it with `conclave member list`.');
  return false;
}

function removalProgress(memberId: number): Progress {
  return { phase: `removing member ${memberId}`, done: 0, total: null, unit: 'entries' };
}

function catchUpProgress(
  memberId: number,
  target: ClusterStatus['members'][number] | undefined,
  total: number | null,
): Progress {
  const isReachable = target !== undefined && target.role !== 'unreachable';
  const phase = isReachable ? `member ${memberId} is catching up` : `waiting for member ${memberId} to start`;
  return { phase, done: isReachable ? (target.applied ?? 0) : 0, total, unit: 'entries' };
}

/** Returns exactly `count` arguments following the subcommand. */
function expectArguments<N extends 0 | 1>(
  { positionals }: Arguments,
  count: N,
  usage: string,
): N extends 1 ? [string] : [] {
  const args = positionals.slice(1);
  if (args.length !== count) throw new UsageError(`usage: conclave member ${usage}`);
  return args as N extends 1 ? [string] : [];
}

function parseId(text: string): number {
  return parseInteger('ID', text, 1, maxMemberId);
}

function parseUrls(text: string): Urls {
  const [clientUrl, peerUrl, ...extra] = text.split(',');
  if (clientUrl !== undefined && peerUrl !== undefined && extra.length === 0) return { clientUrl, peerUrl };
  throw new UsageError(
    `expected CLIENT_URL,PEER_URL such as ws://10.0.0.4:7400,ws://10.0.0.4:7500, got ${JSON.stringify(text)}`,
  );
}
