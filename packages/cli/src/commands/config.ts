import type { Command } from '../command-line/command.ts';
import { diff, history, rollback } from './config/history.ts';
import { get, set } from './config/values.ts';

export const config: Command = {
  summary: 'Read, write or roll back a configuration document.',
  details: ['Exits with 1 if the document is not found, or if set or rollback conflicts with another write.'],
  subcommands: { get, set, history, diff, rollback },
};
