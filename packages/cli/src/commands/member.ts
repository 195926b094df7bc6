import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions, Client, ClusterStatus } from '@conclave/client';
import {
  addMember,
  demoteMember,
  listMembers,
  promoteMember,
  removeMember,
  updateMember,
} from '@conclave/client/admin';
import { clusterHealth } from '@conclave/client/internal';
import { formatDuration } from '@conclave/formats';
import type { Progress } from '@conclave/server';
import {
  type ClientFlags,
  type Connection,
  clientFlags,
  defaultTimeoutMs,
  parseTarget,
  reason,
  type WriteConnection,
  withClient,
} from '../client.ts';
import { describeCatchUp, surveyCluster } from '../cluster-survey.ts';
import { type Command, command } from '../command-line/command.ts';
import { given, text, toggle } from '../command-line/flag.ts';
import { confirm, yes } from '../confirm.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { findPredecessor, resolveMember, resolveUrls } from '../member-operands.ts';
import type { Urls } from '../member-urls.ts';
import { type OutputFlags, printError, printJson, report } from '../output.ts';
import { withProgress } from '../progress-line.ts';

const pollMs = 200;
/** Long enough for an operator to start the new member and for it to catch up. */
const waitTimeoutMs = 600_000;

type Role = 'voter' | 'learner' | 'removed';

const requestRole = { voter: promoteMember, learner: demoteMember, removed: removeMember };
const roleMessages: Readonly<Record<Role, string>> = {
  voter: 'is a voter',
  learner: 'is a learner',
  removed: 'has been removed',
};

const hostDetails = "HOST is the host in a member's client or peer URL. The first label of a DNS name is enough.";
const addressDetails = 'ADDRESS is CLIENT_URL,PEER_URL, or only a host if all members use the same schemes and ports.';

const name = text('TEXT', 'display name of the member');
const wait = toggle('wait for the change to take effect');
const changeFlags = {
  reason,
  ...clientFlags,
  timeoutMs: {
    ...clientFlags.timeoutMs,
    defaultHelp: `${formatDuration(defaultTimeoutMs)}, or ${formatDuration(waitTimeoutMs)} when waiting`,
  },
};

const list = command({
  summary: 'List members with their desired and current roles.',
  flags: clientFlags,
  async run(flags) {
    const { timeoutMs = defaultTimeoutMs } = flags;
    await using survey = await surveyCluster(await parseTarget(flags), timeoutMs);
    const { client, status } = survey;
    const recorded = await listMembers(client, { timeoutMs });
    const catchUp = await describeCatchUp(client, status, timeoutMs);
    const members = recorded.flatMap(({ clientUrl, id, peerUrl, role: desiredRole, ...record }) => {
      const { membership = null, role = null } = status.members.find((current) => current.id === id) ?? {};
      // Keep showing a removed member until it has left the Raft configuration.
      if (desiredRole === 'removed' && role === null) return [];
      return [{ id, name: record.name, desiredRole, membership, role, clientUrl, peerUrl }];
    });
    report(flags, { leaseReads: status.leaseReads, members }, [
      ['ID', 'NAME', 'DESIRED', 'CURRENT', 'ROLE', 'CLIENT URL', 'PEER URL', 'CATCH-UP'],
      ...members.map((row) => [...Object.values(row), catchUp.get(row.id) ?? null]),
    ]);
  },
});

const add = command({
  summary: 'Add a member and print a token for `conclave server --data DIR --join TOKEN`.',
  details: [addressDetails],
  arguments: ['ADDRESS'],
  flags: { name, learner: toggle('join as a non-voting learner'), wait, ...changeFlags },
  async run(flags, operand) {
    const role = flags.learner ? 'learner' : 'voter';
    await withClient(flags, async (connection) => {
      const urls = resolveUrls(operand, await listMembers(connection.client, connection.call));
      const id = await register(flags, connection, urls, role);
      if (!flags.wait) return;
      await waitForRole(flags, connection, id, role);
      if (!flags.json) printError(`Member ${id} ${roleMessages[role]}.`);
    });
  },
});

const update = command({
  summary: "Change a member's name or URLs.",
  details: [hostDetails],
  arguments: ['ID|HOST'],
  flags: {
    name,
    clientUrl: text('URL', 'new client URL'),
    peerUrl: text('URL', 'new peer URL'),
    reason,
    ...clientFlags,
  },
  async run(flags, operand) {
    const changes = given({ name: flags.name, clientUrl: flags.clientUrl, peerUrl: flags.peerUrl });
    if (Object.keys(changes).length === 0) throw new UsageError('update requires --name, --client-url or --peer-url');
    await withClient(flags, async ({ call, client, write }) => {
      const id = resolveMember(operand, await listMembers(client, call));
      const changed = await updateMember(client, id, changes, write);
      report(flags, { id, changed }, `member ${id} ${changed ? 'updated' : 'unchanged'}`);
    });
  },
});

function setRole(role: 'voter' | 'learner', summary: string): Command {
  return command({
    summary,
    details: [hostDetails],
    arguments: ['ID|HOST'],
    flags: { wait, ...changeFlags },
    async run(flags, operand) {
      await withClient(flags, async (connection) => {
        const id = resolveMember(operand, await listMembers(connection.client, connection.call));
        await changeRole(flags, connection, id, role);
        if (role === 'voter' && !flags.wait) await checkPromotable(connection, id);
      });
    },
  });
}

const remove = command({
  summary: 'Remove a member permanently. Its ID is never reused.',
  details: [
    hostDetails,
    'It is refused if no majority of the remaining voters is up.',
    'If a running member has taken the place of another on HOST, removing it needs confirmation.',
  ],
  arguments: ['ID|HOST'],
  flags: { wait, yes, ...changeFlags },
  async run(flags, operand) {
    await withClient(flags, async (connection) => {
      const members = await listMembers(connection.client, connection.call);
      const id = resolveMember(operand, members);
      // If the command is repeated after a replacement, the operator probably meant the old member.
      const predecessor = operand === `${id}` || flags.yes ? null : findPredecessor(id, members);
      if (predecessor !== null && (await isRunning(connection, id))) {
        const doubt = `member ${id} is running on ${operand}, where it has replaced member ${predecessor}`;
        if (!(await confirm(`${doubt}. Remove it?`))) throw new UsageError(`${doubt}: pass its ID or --yes`);
      }
      await changeRole(flags, connection, id, 'removed');
    });
  },
});

const replace = command({
  summary: 'Print the token for a new member, and wait until it has taken over.',
  details: [
    'Without ADDRESS, the new member reuses the URLs of the old one, which must be down.',
    hostDetails,
    addressDetails,
  ],
  arguments: ['ID|HOST', '[ADDRESS]'],
  flags: { name, ...changeFlags },
  async run(flags, operand, address) {
    await withClient(flags, async (connection) => {
      const { call, client, write } = connection;
      const members = await listMembers(client, call);
      const oldId = resolveMember(operand, members);
      const oldRecord = members.find(({ id }) => id === oldId);
      if (oldRecord === undefined) throw new NegativeResult(`member ${oldId} not found`);
      if (oldRecord.role === 'removed')
        throw new NegativeResult(`member ${oldId} is already removed: add its successor with \`conclave member add\``);
      const role = oldRecord.role === 'learner' ? 'learner' : 'voter';
      const { clientUrl, peerUrl } = oldRecord;
      const urls = address === undefined ? { clientUrl, peerUrl } : resolveUrls(address, members);
      // Two members cannot share an address, so the old one must go first. Other URLs could be refused after that.
      const isInPlace = urls.clientUrl === clientUrl && urls.peerUrl === peerUrl;
      if (isInPlace) await removeStopped(connection, oldId);
      const newId = await register(flags, connection, urls, role);
      const advice = ` Once member ${newId} has caught up, finish with \`conclave member remove ${oldId}\`.`;
      await waitForRole(flags, connection, newId, role, { mustRun: true, advice: isInPlace ? '' : advice });
      // The old server may have repaired itself meanwhile, and then has another ID.
      const { id: replaced } =
        (await listMembers(client, call)).find(
          (record) => record.peerUrl === peerUrl && record.role !== 'removed' && record.id !== newId,
        ) ?? oldRecord;
      await removeMember(client, replaced, write);
      await waitForRole(flags, connection, replaced, 'removed');
      // Standard output holds only the token, so that it can be piped to the new server.
      if (flags.json) printJson({ id: newId, replaced });
      else printError(`Member ${newId} has replaced member ${replaced}.`);
    });
  },
});

export const member: Command = {
  summary: 'Manage cluster membership.',
  subcommands: {
    list,
    add,
    update,
    promote: setRole('voter', 'Make a learner a voter once it has caught up.'),
    demote: setRole('learner', 'Make a voter a learner, which replicates the log but does not vote.'),
    remove,
    replace,
  },
};

async function changeRole(
  flags: ClientFlags & { readonly wait: boolean },
  connection: WriteConnection,
  id: number,
  role: Role,
): Promise<void> {
  const changed = await requestRole[role](connection.client, id, connection.write);
  if (flags.wait) await waitForRole(flags, connection, id, role);
  const desired = `member ${id}: desired role ${changed ? 'set to' : 'is already'} ${role}`;
  report(flags, { id, changed }, flags.wait ? `member ${id} ${roleMessages[role]}` : desired);
}

/** Returns the new member's ID. Prints the join token right away, so the member can be started during `--wait`. */
async function register(
  flags: OutputFlags & { readonly name: string | undefined },
  { client, write }: WriteConnection,
  urls: Urls,
  role: 'voter' | 'learner',
): Promise<number> {
  const { id, token } = await addMember(client, { ...urls, role, ...given({ name: flags.name }), ...write });
  report(flags, { id, token }, token);
  if (!flags.json) {
    printError(`Member ${id} added. Start it with: conclave server --data DIR --join TOKEN`);
    printError('Keep the token secret: anyone who has it can join as this member. It expires in a day.');
  }
  return id;
}

/** Refuses a member that still works, so that a mistyped ID cannot cost the cluster its majority. */
async function removeStopped(connection: WriteConnection, memberId: number): Promise<void> {
  if (await isRunning(connection, memberId)) {
    throw new UsageError(`member ${memberId} is still running: stop it first, or give the new member other URLs`);
  }
  await removeMember(connection.client, memberId, connection.write);
}

async function checkPromotable({ call, client }: Connection, memberId: number): Promise<void> {
  const target = (await client.status(call)).members.find(({ id }) => id === memberId);
  if (target !== undefined && (target.membership === 'voter' || target.role !== 'unreachable')) return;
  throw new NegativeResult(`member ${memberId} is not running, so it stays a learner until it starts and catches up`);
}

async function isRunning({ call, client }: Connection, memberId: number): Promise<boolean> {
  const { members } = await client.status(call);
  return members.some(({ id, role }) => id === memberId && role !== 'unreachable');
}

/** Polls until the member has the role. The error after a timeout ends with `advice`. */
async function waitForRole(
  flags: ClientFlags,
  { call, client }: Connection,
  memberId: number,
  role: Role,
  { advice = '', mustRun = false } = {},
): Promise<void> {
  const { timeoutMs = waitTimeoutMs } = flags;
  const deadlineMs = performance.now() + timeoutMs;
  await withProgress(flags, async (onProgress) => {
    let stuck: string | undefined;
    for (let remainingMs = timeoutMs; remainingMs > 0; remainingMs = deadlineMs - performance.now()) {
      const { leader, members } = await client.status({ timeoutMs: remainingMs });
      const target = members.find(({ id }) => id === memberId);
      // A learner has its role before its server has started.
      const isMissing = mustRun && target?.role === 'unreachable';
      if (role === 'removed' ? target === undefined : target?.membership === role && !isMissing) return;
      stuck = target?.membership === 'leaving' ? await findObstacle(client, call) : undefined;
      const total = members.find(({ id }) => id === leader)?.commit ?? null;
      const phase = stuck ?? (role === 'removed' ? `removing member ${memberId}` : null);
      onProgress?.(
        phase === null ? catchUpProgress(memberId, target, total) : { phase, done: 0, total: null, unit: 'entries' },
      );
      await sleep(Math.min(pollMs, remainingMs));
    }
    throw new Error(
      `timed out after ${formatDuration(timeoutMs)} waiting for member ${memberId}. ` +
        (stuck === undefined ? '' : `The change is stuck: ${stuck}. `) +
        `The change continues in the background. Follow it with \`conclave member list\`.${advice}`,
    );
  });
}

/** Returns why the leaving voters cannot go, if they are stuck. */
async function findObstacle(client: Client, call: CallOptions): Promise<string | undefined> {
  const { alarms } = await clusterHealth(client, call);
  return alarms.find(({ kind }) => kind === 'membershipStuck')?.detail;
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
