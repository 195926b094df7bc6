import { cron, inspectOnce, once } from '@conclave/client/jobs';
import { command, page, type Scenario, times } from '../scenario.ts';

const manyJobs: Scenario = {
  size: 200,
  unit: 'finished jobs, and a cron for every 20',
  prepare: async ({ client, size }) => {
    for (let i = 0; i < size / 20; i++) cron(client, `report-${i}`, '0 0 1 1 *', () => null);
    await times(size, async (i) => once(client, `migration-${i}`, () => i));
  },
  cases: [
    { name: 'sdk once, new', work: 1, run: async (stage) => once(stage.client, stage.freshName(), () => 1) },
    { name: 'sdk once, done before', work: 1, run: async ({ client }) => once(client, 'migration-1', () => 1) },
    { name: 'sdk inspectOnce', work: 1, run: async ({ client }) => inspectOnce(client, 'migration-1') },
    command('once migration-1 -- true', 1),
    command('jobs inspect report-1', 1),
    command('jobs list', 10),
    command('jobs check', 10),
    command('timeline', 1),
    page('jobs', 10),
    page('timeline', 1),
  ],
};

export const jobs: readonly Scenario[] = [manyJobs];
