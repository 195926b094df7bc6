import { join } from 'node:path';
import { formatDescription, formatUsage, type Located, listCommands } from '@conclave/cli/src/command-line/command.ts';
import { type Flag, type FlagTable, flagName } from '@conclave/cli/src/command-line/flag.ts';
import { loadProgram } from '@conclave/cli/src/commands.ts';
import { exitCode, exitDescriptions } from '@conclave/cli/src/exit.ts';
import { root } from '../workspace/packages.ts';

export const commandLineFile: string = join(root, 'docs/reference/cli.md');

const head = [
  '# The command line',
  'Generated from `--help` by `npm run reference`. See also the [notes on scripting](scripting.md).',
  'To pass an argument that starts with a dash, put it after `--`.',
  '## Exit codes',
].join('\n\n');

/** Renders the help of all commands as Markdown. */
export async function commandLinePage(): Promise<string> {
  const codes = Object.entries(exitCode).map(([name, code]) => [
    `${code}`,
    exitDescriptions[name as keyof typeof exitCode],
  ]);
  const otherCodes = ['other', 'The exit code of the COMMAND run by `lock`, `elect` or `once`'];
  const program = await loadProgram();
  const { flags: globalFlags = {} } = program;
  const sections = [
    table(['Code', 'Meaning'], [...codes, otherCodes]),
    '## Global flags',
    'These flags can also come before the command. Each command lists the ones that it accepts.',
    flagTable(Object.entries(globalFlags)),
    ...listCommands(program)
      .slice(1)
      .map((located) => sectionOf(located, globalFlags)),
  ];
  return `${[head, ...sections].join('\n\n')}\n`;
}

function sectionOf({ node, path }: Located, globalFlags: FlagTable): string {
  const flags = Object.entries(node.flags ?? {});
  const own = flags.filter(([key, flag]) => flag !== globalFlags[key]);
  const shared = flags.filter(([key, flag]) => flag === globalFlags[key]).map(([key]) => `\`${flagName(key)}\``);
  return [
    `${'#'.repeat(path.length + 1)} conclave ${path.join(' ')}`,
    `\`\`\`text\n${formatUsage({ node, path })}\n\n${formatDescription(node)}\n\`\`\``,
    ...(own.length === 0 ? [] : [flagTable(own)]),
    ...(shared.length === 0 ? [] : [`[Global flags](#global-flags): ${shared.join(', ')}`]),
  ].join('\n\n');
}

function flagTable(flags: readonly (readonly [string, Flag<unknown>])[]): string {
  const rows = flags.map(([key, { defaultHelp = '', help, placeholder, short }]) => {
    return [`\`${[short && `${short},`, flagName(key), placeholder].filter(Boolean).join(' ')}\``, defaultHelp, help];
  });
  return table(['Flag', 'Default', 'Meaning'], rows);
}

function table(names: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(names), `|${'---|'.repeat(names.length)}`, ...rows.map(line)].join('\n');
}
