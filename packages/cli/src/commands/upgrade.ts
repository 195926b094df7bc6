import { assessUpgrade } from '@conclave/admin-tasks';
import { finalizeUpgrade } from '@conclave/client/admin';
import { clientFlags, defaultTimeoutMs, parseTarget, reason, withClient } from '../client.ts';
import { surveyCluster } from '../cluster-survey.ts';
import { type Command, command } from '../command-line/command.ts';
import { confirm, yes } from '../confirm.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { printJson, printLine, printTable, report } from '../output.ts';

const status = command({
  summary: "Show each member's release and the next step of an upgrade.",
  details: ['Works without a quorum.'],
  json: '{level,targetLevel,phase:"complete"|"mixed"|"ready"|"unknown",nextStep,members:[{id,release,maxLevel}]}',
  flags: clientFlags,
  async run(flags) {
    await using survey = await surveyCluster(await parseTarget(flags), flags.timeoutMs ?? defaultTimeoutMs);
    const { level } = survey.status;
    const members = survey.status.members.map(({ id, maxLevel, release }) => ({ id, release, maxLevel }));
    const { nextStep, phase, targetLevel } = assessUpgrade(survey.status);
    if (flags.json) return printJson({ level, targetLevel, phase, nextStep, members });
    const rows = members.map(({ id, maxLevel, release }) => [id, release ?? 'unreachable', maxLevel]);
    printTable([['ID', 'RELEASE', 'MAX LEVEL'], ...rows], { hasHeader: true, colors: { unreachable: 'red' } });
    printLine(`The cluster is at level ${level}. ${nextStep}`);
  },
});

const finalize = command({
  summary: 'Turn on the features of the new release. This cannot be undone.',
  details: [
    'Raises the cluster level. Releases that do not support the new level can no longer run as members.',
    'Exits with 1 unless all members are reachable and run the same release. See docs/operations/upgrading.md.',
  ],
  json: '{level,changed}',
  flags: { yes, reason, ...clientFlags },
  async run(flags) {
    await withClient(flags, async ({ call, client, write }) => {
      const { nextStep, phase, targetLevel: level } = assessUpgrade(await client.status({ timeoutMs: call.timeoutMs }));
      if (phase === 'mixed' || phase === 'unknown') throw new NegativeResult(`cannot finalize yet. ${nextStep}`);
      const question = `You cannot roll back afterward. Raise the cluster to level ${level}?`;
      if (phase === 'ready' && !flags.yes && !(await confirm(question)))
        throw new UsageError('not confirmed, so nothing changed: answer yes or pass --yes');
      const changed = phase === 'ready' && (await finalizeUpgrade(client, level, write));
      report(flags, { level, changed }, `the cluster is ${changed ? 'now' : 'already'} at level ${level}`);
    });
  },
});

export const upgrade: Command = {
  summary: 'Follow and finalize a rolling upgrade.',
  subcommands: { status, finalize },
};
