import { setTimeout as sleep } from 'node:timers/promises';
import { assessUpgrade, findProblems, type Problem } from '@conclave/admin-tasks';
import { ConclaveError } from '@conclave/client';
import { clusterHealth, inspectMember } from '@conclave/client/internal';
import { formatDuration } from '@conclave/formats';
import { countVoters, describeAlarm, type MemberDetails } from '@conclave/protocol';
import { type Connection, clientFlags, defaultTimeoutMs, parseTarget, suggestLocalCluster } from '../client.ts';
import {
  agree,
  areSplit,
  describeCatchUp,
  describeDisagreement,
  ignoreFailure,
  isRefusal,
  type Survey,
  surveyCluster,
} from '../cluster-survey.ts';
import { type Command, command } from '../command-line/command.ts';
import { toggle, type ValuesOf } from '../command-line/flag.ts';
import { exitCode } from '../exit.ts';
import { colorize, escapeControls, formatCount, printJson, printLine } from '../output.ts';
import { withProgress } from '../progress-line.ts';
import { checkDocuments, checkElections, checkLocks, type Finding } from './check-findings.ts';

const slowWatchLagRevisions = 1_000;
const pollMs = 1_000;
/** Long enough for a member to restart and catch up. */
const waitTimeoutMs = 600_000;
/** These last for minutes or days, and waiting for them makes a restart no safer. */
const lingeringAlarms = new Set<Problem['kind']>([
  'diskSlow',
  'leaderChanges',
  'massExpiry',
  'taskFailing',
  'tokenExpiry',
]);

const checkFlags = {
  wait: toggle('repeat the check until it finds no problem'),
  ...clientFlags,
  timeoutMs: {
    ...clientFlags.timeoutMs,
    defaultHelp: `${formatDuration(defaultTimeoutMs)}, or ${formatDuration(waitTimeoutMs)} with --wait`,
  },
};

type CheckFlags = ValuesOf<typeof checkFlags>;

export const check: Command = command({
  summary: 'Diagnose cluster problems and suggest fixes.',
  details: [
    'Exits with 1 if it finds a problem. An alarm can outlast its cause by a few seconds.',
    'These are problems too: a lock that has been held for a minute while other requests wait for it, a leader',
    'whose function keeps throwing, and a document that an application has refused in the last five minutes.',
    'Wrong credentials or TLS settings are an error, even with --wait.',
    '',
    'Use --wait between the restarts of members. It counts a member that is behind, or does not have its role yet, as',
    'a problem. A slow disk, frequent elections, mass expiry, failing tasks, expiring tokens, stuck locks,',
    'failing leaders and refused documents are then notes.',
  ],
  json: '{ok,findings:[{severity:"problem"|"note",message,remedy,runbook?}]}',
  flags: checkFlags,
  async run(flags) {
    const findings = flags.wait
      ? await waitForHealth(flags)
      : await diagnose(flags, flags.timeoutMs ?? defaultTimeoutMs);
    const hasProblem = findings.some(isProblem);
    if (flags.json) printJson({ ok: !hasProblem, findings });
    else print(findings);
    return hasProblem ? exitCode.negative : exitCode.ok;
  },
});

function isProblem({ severity }: Finding): boolean {
  return severity === 'problem';
}

/** Returns the first findings without a problem, or the last ones before the timeout. */
async function waitForHealth(flags: CheckFlags): Promise<Finding[]> {
  const { timeoutMs = waitTimeoutMs } = flags;
  const deadlineMs = performance.now() + timeoutMs;
  return withProgress(flags, async (onProgress) => {
    for (;;) {
      const findings = await diagnose(flags, Math.min(timeoutMs, defaultTimeoutMs));
      const problem = findings.find(isProblem);
      if (problem === undefined || performance.now() >= deadlineMs) return findings;
      onProgress?.({ phase: problem.message, done: 0, total: null, unit: 'entries' });
      await sleep(pollMs);
    }
  });
}

async function diagnose(flags: CheckFlags, timeoutMs: number): Promise<Finding[]> {
  const target = await parseTarget(flags);
  const areExplicit = (flags.endpoints ?? flags.data ?? process.env['CONCLAVE_ENDPOINTS']) !== undefined;
  try {
    await using survey = await surveyCluster(target, timeoutMs);
    return await examine(survey, timeoutMs, areExplicit ? target.endpoints : [], flags.wait);
  } catch (error) {
    if (ConclaveError.is(error) && !isRefusal(error)) return [describeOutage(target.endpoints, error)];
    throw error;
  }
}

function print(findings: readonly Finding[]): void {
  if (findings.length === 0) console.log(colorize('green', 'No problems found.'));
  for (const { runbook, severity, remedy, message } of findings) {
    console.log(`${colorize(severity === 'problem' ? 'red' : 'yellow', severity)}  ${escapeControls(message)}`);
    printLine(`         ${remedy}${runbook === undefined ? '' : ` (docs/operations/runbooks/${runbook}.md)`}`);
  }
}

function describeOutage(endpoints: readonly string[], { message }: ConclaveError): Finding {
  return {
    severity: 'problem',
    message: `No member is reachable at ${endpoints.join(', ')}: ${message}`,
    remedy:
      suggestLocalCluster(message) ??
      'Check --endpoints and that the members are running. A member that stopped logs the reason.',
    runbook: 'member-down',
  };
}

/**
 * @param explicitEndpoints Endpoints specified by the user. Unlike the defaults, each one is expected to respond.
 * @param isWaiting Rates the findings by whether they should hold up the next step, such as a restart.
 */
async function examine(
  survey: Survey,
  timeoutMs: number,
  explicitEndpoints: readonly string[],
  isWaiting: boolean,
): Promise<Finding[]> {
  const split = checkSplit(survey);
  // Each side takes the other's members for lost, and the remedy for that would discard their data.
  if (split !== null) return [split];
  const { client, status } = survey;
  const { members } = status;
  const { alarms } = await clusterHealth(client, { timeoutMs });
  const findings = findProblems(status, alarms).map(
    (problem): Finding =>
      isWaiting && lingeringAlarms.has(problem.kind)
        ? { ...describeProblem(problem), severity: 'note' }
        : describeProblem(problem),
  );
  findings.push(...checkAgreement(survey), ...checkEndpoints(survey, explicitEndpoints));
  const { needed, voters } = countVoters(members);
  if (voters < 3 || voters % 2 === 0) {
    const tolerated = voters - needed;
    findings.push({
      severity: 'note',
      message: `The cluster has ${formatCount(voters, 'voter')} and tolerates ${formatCount(tolerated, 'failure')}.`,
      remedy: 'Use three voters to tolerate one failure, or five to tolerate two.',
    });
  }
  const reachable = members.filter(({ role }) => role !== 'unreachable');
  // The alarms already cover a member that does not respond.
  const details = await Promise.all(
    reachable.map(async ({ id }) =>
      inspectMember(client, { member: id, timeoutMs: timeoutMs / 2 }).catch(ignoreFailure),
    ),
  );
  return [
    ...findings,
    ...(await checkProgress(survey, timeoutMs, isWaiting ? 'problem' : 'note')),
    ...details.flatMap((member) => (member === null ? [] : checkWatchLag(member))),
    ...checkReleases(survey),
    // Reading needs a leader, and there is a problem anyway without one.
    ...(status.leader === null ? [] : await checkContents({ client, call: { timeoutMs: timeoutMs / 2 } }, isWaiting)),
  ];
}

async function checkContents(connection: Connection, isWaiting: boolean): Promise<Finding[]> {
  const bySubject = { locks: checkLocks, elections: checkElections, documents: checkDocuments };
  const checks = Object.entries(bySubject).map(async ([subject, run]) =>
    run(connection, isWaiting).catch((error: unknown) => describeUnchecked(subject, error)),
  );
  return (await Promise.all(checks)).flat();
}

function describeProblem({ detail, kind, member, severity, sinceMs }: Problem): Finding {
  const { effect, remedy, runbook, title } = describeAlarm(kind);
  const where = member === null ? '' : ` (member ${member})`;
  const since = sinceMs === null ? '' : ` since ${new Date(sinceMs).toISOString()}`;
  const message = `${title}${where}${since}: ${detail}. ${effect}`;
  return { severity: severity === 'note' ? 'note' : 'problem', message, remedy, runbook };
}

function checkSplit({ status, views }: Survey): Finding | null {
  const others = views.filter((view) => areSplit(view.status, status));
  if (others.length === 0) return null;
  const own = views.filter((view) => view.status.clusterId === status.clusterId);
  const sides = [own, others].map((side) =>
    side.map((view) => `incarnation ${view.status.incarnation} at ${view.url}`).join(', '),
  );
  return {
    severity: 'problem',
    message: `A restore has split the cluster: ${sides.join('; ')}. Both sides can grant the same lock.`,
    remedy: 'Do not replace or remove members. Stop one side, normally the lower incarnation, and keep its data.',
    runbook: 'split-cluster',
  };
}

function checkAgreement({ views, status }: Survey): Finding[] {
  return views
    .filter((view) => !agree(view.status, status))
    .map((view) => ({
      severity: 'problem',
      message: `${capitalize(describeDisagreement(view, status))}. Most members report that ${describeLeader(status)}.`,
      remedy: 'If it just started, check again shortly. Otherwise verify that it can reach its peers.',
      runbook: 'member-down',
    }));
}

function capitalize(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

function describeLeader({ leader }: Survey['status']): string {
  return leader === null ? 'there is no leader' : `member ${leader} is the leader`;
}

/** Reports addresses that this machine cannot reach. Skips members that are already reported as down. */
function checkEndpoints({ status, unreachable }: Survey, explicitEndpoints: readonly string[]): Finding[] {
  return unreachable.flatMap(({ reason, url }): Finding[] => {
    const member = status.members.find(({ clientUrl }) => clientUrl === url);
    if (member === undefined ? !explicitEndpoints.includes(url) : member.role === 'unreachable') return [];
    const subject = member === undefined ? 'No member is reachable' : `Member ${member.id} is unreachable`;
    const remedy =
      member === undefined
        ? 'Correct --endpoints.'
        : 'Its peers can reach it. If clients must use this address, correct it with `conclave member update`.';
    return [{ severity: 'note', message: `${subject} at ${url} from here: ${reason}.`, remedy }];
  });
}

/** Reports the members that respond, but are behind or in the middle of a membership change. */
async function checkProgress(
  { client, status }: Survey,
  timeoutMs: number,
  severity: Finding['severity'],
): Promise<Finding[]> {
  const catchUp = await describeCatchUp(client, status, timeoutMs / 2);
  return status.members.flatMap(({ id, membership, role }): Finding[] => {
    const change = membership === 'joining' || membership === 'leaving' ? membership : null;
    const state = catchUp.has(id) ? `catching up: ${catchUp.get(id)}` : change;
    if (state === null || role === 'unreachable') return [];
    const remedy = "If this lasts and no other finding explains it, read the leader's log.";
    return [{ severity, message: `Member ${id} is ${state}.`, remedy }];
  });
}

function describeUnchecked(subject: string, error: unknown): Finding[] {
  if (!ConclaveError.is(error)) throw error;
  return [
    { severity: 'note', message: `The ${subject} were not checked: ${error.message}.`, remedy: 'Check again shortly.' },
  ];
}

function checkWatchLag({ clients, member }: MemberDetails): Finding[] {
  return clients
    .filter(({ revisionsBehind }) => revisionsBehind >= slowWatchLagRevisions)
    .map(({ address, author, revisionsBehind }) => ({
      severity: 'note',
      message: `A client of member ${member} (${author ?? 'unnamed'}, ${address ?? 'unknown'}) is ${revisionsBehind} revisions behind on a watch.`,
      remedy: 'Other clients are not affected. Speed up its event handling, or watch fewer keys.',
      runbook: 'slow-requests',
    }));
}

function checkReleases({ status }: Survey): Finding[] {
  const { nextStep, phase } = assessUpgrade(status);
  if (phase !== 'mixed') return [];
  const releases = new Set(status.members.flatMap(({ release }) => release ?? []));
  return [
    { severity: 'note', message: `Members run different releases: ${[...releases].join(', ')}.`, remedy: nextStep },
  ];
}
