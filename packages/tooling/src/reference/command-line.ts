import { join } from 'node:path';
import { type Command, describeFlag, formatFlag } from '@conclave/cli/src/command.ts';
import { allCommands } from '@conclave/cli/src/commands.ts';
import { exitCode, exitDescriptions } from '@conclave/cli/src/exit.ts';
import { root } from '../workspace/packages.ts';

export const commandLineFile: string = join(root, 'docs/reference/cli.md');

const head = [
  '# The command line',
  'Generated from `--help` by `npm run reference`. See also the [notes on scripting](../../packages/cli/README.md#scripting).',
  'To pass an argument that starts with a dash, put it after `--`.',
  'Connection flags such as `--endpoints`, `--namespace` and `--json` can also come before the command.',
  '## Exit codes',
].join('\n\n');

/** Renders the help of all commands as Markdown. */
export async function commandLinePage(): Promise<string> {
  const codes = Object.entries(exitCode).map(([name, code]) => [
    `${code}`,
    exitDescriptions[name as keyof typeof exitCode],
  ]);
  const otherCodes = ['other', 'The exit code of the COMMAND run by `lock`, `elect` or `once`'];
  const sections = (await allCommands()).map(sectionOf);
  return `${[head, table(['Code', 'Meaning'], [...codes, otherCodes]), ...sections].join('\n\n')}\n`;
}

function sectionOf({ name, options, summary, usage }: Command): string {
  const text = `\`\`\`text\n${`conclave ${name} ${usage}`.trim()}\n\n${summary}\n\`\`\``;
  const flags = Object.entries(options).map(([long, option]) => {
    return [`\`${formatFlag(long, option)}\``, option.default ?? '', describeFlag(option)];
  });
  const flagTable = flags.length === 0 ? [] : [table(['Flag', 'Default', 'Meaning'], flags)];
  return [`## conclave ${name}`, text, ...flagTable].join('\n\n');
}

function table(names: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(names), `|${'---|'.repeat(names.length)}`, ...rows.map(line)].join('\n');
}
