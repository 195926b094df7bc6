import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { type Case, command, type Scenario, times } from '../scenario.ts';

const valueBytes = 10_000;
const founder = '--id 1 --cluster bench --member 1=ws://127.0.0.1:7401,ws://127.0.0.1:7501 --incarnation 9';

/** A case whose command creates the file or directory `output`. */
const creating = (name: Case['name'], line: string): Case => ({
  name,
  work: 10,
  script: async (stage, measure) => {
    await measure(async () => stage.cli(...line.split(' ')));
    rmSync(stage.path('output'), { recursive: true });
  },
});

const largeState: Scenario = {
  size: 20,
  unit: 'MB',
  prepare: async (stage) => {
    await times((stage.size * 1e6) / valueBytes, async (i) => stage.client.put(`data/${i}`, randomBytes(valueBytes)));
    await stage.cli('snapshot', 'save', 'backup');
  },
  cases: [
    creating('cli snapshot save', 'snapshot save output'),
    creating('cli snapshot restore', `snapshot restore backup --data output ${founder}`),
    command('snapshot inspect backup', 10),
  ],
};

export const backups: readonly Scenario[] = [largeState];
