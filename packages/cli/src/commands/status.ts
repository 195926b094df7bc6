import { setTimeout as delay } from 'node:timers/promises';
import { clusterHealth } from '@conclave/client/internal';
import { clientFlags, defaultTimeoutMs, parseTarget } from '../client.ts';
import { agree, describeCatchUp, describeDisagreement, type Survey, surveyCluster } from '../cluster-survey.ts';
import { type Command, command } from '../command-line/command.ts';
import { toggle } from '../command-line/flag.ts';
import { colorize, escapeControls, printJson, printLine, printTable, waitForReader } from '../output.ts';

/** Members report to each other once a second. */
const watchIntervalMs = 1_000;

export const status: Command = command({
  summary: 'Show the members, the leader and replication progress.',
  details: ['Queries every member, prints the majority view and flags members that disagree. Works without a quorum.'],
  json: '{clusterId,term,leader,revision,members:[…],views:[{member,url,leader,term}],unreachable:[{url,reason}]}',
  flags: { watch: { ...toggle('refresh every second'), short: '-w' }, ...clientFlags },
  async run(flags) {
    const { timeoutMs = defaultTimeoutMs, watch } = flags;
    const target = await parseTarget(flags);
    for (;;) {
      await using survey = await surveyCluster(target, timeoutMs);
      if (flags.json) printStatusJson(survey);
      else await printStatus(survey, timeoutMs, watch && process.stdout.isTTY);
      if (!watch) return;
      await delay(watchIntervalMs);
      await waitForReader();
    }
  },
});

function printStatusJson({ views, status: majority, unreachable }: Survey): void {
  const { clusterId, leader, members, revision, term } = majority;
  const jsonMembers = members.map(({ applied, clientUrl, commit, durable, id, name, peerUrl, pid, role }) => {
    return { id, name, role, clientUrl, peerUrl, applied, commit, durable, pid };
  });
  const perMember = views.map(({ member, status: view, url }) => ({
    member,
    url,
    leader: view.leader,
    term: view.term,
  }));
  printJson({ clusterId, term, leader, revision, members: jsonMembers, views: perMember, unreachable });
}

async function printStatus(
  { views, client, status: majority }: Survey,
  timeoutMs: number,
  clear: boolean,
): Promise<void> {
  const { alarms } = await clusterHealth(client, { timeoutMs });
  const catchUp = await describeCatchUp(client, majority, timeoutMs);
  if (clear) process.stdout.write('\u001b[H\u001b[J');
  const { clusterId, leader, members, revision, term } = majority;
  console.log(`cluster ${clusterId}   term ${term}   revision ${revision}   leader ${leader ?? 'none'}`);
  for (const view of views) {
    if (!agree(view.status, majority))
      console.log(colorize('yellow', escapeControls(describeDisagreement(view, majority))));
  }
  for (const { diskLow, id } of members) {
    if (diskLow === true) console.log(colorize('red', `member ${id}: disk low, free up space`));
  }
  for (const [id, progress] of catchUp) console.log(`member ${id} is catching up: ${progress}`);
  if (alarms.length > 0)
    printLine(
      `alarms: ${alarms.map(({ kind, member }) => `${kind} on member ${member}`).join(', ')}; see conclave check`,
    );
  const rows = members.map(({ applied, clientUrl, commit, durable, id, membership, peerUrl, pid, role }) => {
    return [
      id,
      membership === 'leaving' ? `${role}, leaving` : role,
      clientUrl,
      peerUrl,
      applied,
      commit,
      durable,
      pid,
    ];
  });
  printTable([['ID', 'ROLE', 'CLIENT URL', 'PEER URL', 'APPLIED', 'COMMIT', 'DURABLE', 'PID'], ...rows], {
    hasHeader: true,
    colors: { leader: 'green', candidate: 'yellow', unreachable: 'red' },
  });
}
