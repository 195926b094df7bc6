import { setTimeout as delay } from 'node:timers/promises';
import { clusterHealth } from '@conclave/client/admin';
import { clientOptions, parseTarget, parseTimeout } from '../client.ts';
import { agree, describeCatchUp, describeDisagreement, type Survey, surveyCluster } from '../cluster-survey.ts';
import { type Command, expectNoPositionals } from '../command.ts';
import { exitCode } from '../exit.ts';
import { colorize, escapeControls, printJson, printLine, printTable, waitForReader } from '../output.ts';

/** Members report to each other once a second. */
const watchIntervalMs = 1_000;

export const status: Command = {
  name: 'status',
  usage: '[--watch]',
  summary: [
    'Show the members, the leader and replication progress.',
    '',
    'Queries every member, prints the majority view and flags members that disagree. Works without a quorum.',
    'JSON: {clusterId,term,leader,revision,members:[…],views:[{member,url,leader,term}],unreachable:[{url,reason}]}',
  ].join('\n'),
  options: {
    ...clientOptions,
    watch: { type: 'boolean', short: 'w', help: 'refresh every second' },
  },
  run: async (parsed) => {
    expectNoPositionals(parsed);
    const [target, timeoutMs] = [await parseTarget(parsed), parseTimeout(parsed)];
    for (;;) {
      await using survey = await surveyCluster(target, timeoutMs);
      if (parsed.flag('json')) printStatusJson(survey);
      else await printStatus(survey, timeoutMs, parsed.flag('watch') && process.stdout.isTTY);
      if (!parsed.flag('watch')) return exitCode.ok;
      await delay(watchIntervalMs);
      await waitForReader();
    }
  },
};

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
  const { clusterId, incarnation, leader, leaseReads, level, members, revision, term } = majority;
  console.log(`cluster ${clusterId}   term ${term}   revision ${revision}   leader ${leader ?? 'none'}`);
  console.log(`incarnation ${incarnation}   level ${level}   lease reads ${leaseReads ? 'on' : 'off'}`);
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
  const formatCell = (value: number | null): string => (value === null ? '-' : `${value}`);
  printTable(
    [
      ['ID', 'ROLE', 'CLIENT URL', 'PEER URL', 'APPLIED', 'COMMIT', 'DURABLE', 'PID'],
      ...members.map(({ applied, clientUrl, commit, durable, id, peerUrl, pid, role }) => [
        `${id}`,
        role,
        clientUrl,
        peerUrl,
        formatCell(applied),
        formatCell(commit),
        formatCell(durable),
        formatCell(pid),
      ]),
    ],
    { hasHeader: true, colors: { leader: 'green', candidate: 'yellow', unreachable: 'red' } },
  );
}
