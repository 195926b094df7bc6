import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { mergeSettings } from '@conclave/server';
import { post } from '@conclave/server/webhook';
import { type Command, command } from '../command-line/command.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { json, report } from '../output.ts';
import { configFlag, readLayers, settingFlags } from './server-configuration.ts';

const test = command({
  summary: 'Send a test event to a webhook.',
  details: [
    "Reads a member's configuration and sends from this machine. Run it on each member, because any can become the",
    'leader. Exits with 1 unless the receiver accepts the event.',
  ],
  json: '{name,status}',
  arguments: ['NAME'],
  flags: { config: configFlag, ...settingFlags(['webhooks']), json },
  async run(flags, name) {
    const { webhooks } = mergeSettings(readLayers(flags, process.env));
    const webhook = webhooks.find((item) => item.name === name);
    if (webhook === undefined) {
      const known = webhooks.map((item) => item.name).join(', ') || 'none';
      throw new UsageError(`NAME must be a configured webhook (${known}), got ${JSON.stringify(name)}`);
    }
    const body = JSON.stringify({
      type: 'webhook.test',
      timestamp: new Date().toISOString(),
      data: { host: hostname() },
      text: `Conclave can reach the webhook ${name} from ${hostname()}.`,
    });
    const { problem, status } = await post(webhook, { id: randomUUID(), body }).catch((error: unknown) => {
      throw new NegativeResult(`${name}: ${(error as Error).message}`);
    });
    if (problem !== null) throw new NegativeResult(`${name}: ${problem}`);
    report(flags, { name, status }, `${name} accepted the test event with HTTP status ${status}`);
  },
});

export const webhook: Command = { summary: 'Check the webhooks of a member.', subcommands: { test } };
