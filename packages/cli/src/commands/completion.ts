import type { Command } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';

const shells = { bash, zsh, fish } as const;

/** Takes the registry as a parameter to avoid a circular import. */
export function completion(commands: () => Promise<readonly Command[]>): Command {
  return {
    name: 'completion',
    usage: 'bash | zsh | fish',
    summary: [
      'Generate a shell completion script.',
      '',
      '  bash   conclave completion bash >/etc/bash_completion.d/conclave',
      '  zsh    conclave completion zsh >"${fpath[1]}/_conclave"',
      '  fish   conclave completion fish >~/.config/fish/completions/conclave.fish',
    ].join('\n'),
    options: {},
    run: async ({ positionals: [shell = '', ...extra] }) => {
      if (extra.length > 0 || !Object.hasOwn(shells, shell)) {
        throw new UsageError(`expected a shell: ${Object.keys(shells).join(', ')}`);
      }
      console.log(shells[shell as keyof typeof shells](await commands()));
      return exitCode.ok;
    },
  };
}

/** Extracts `save` and `inspect` from a usage such as `save FILE | inspect FILE`. */
function listSubcommands({ usage }: Command): string[] {
  return [...usage.matchAll(/(?:^|\| )([a-z]+)\b/g)].map(([, subcommand]) => subcommand ?? '');
}

const listFlags = ({ options }: Command): string[] => Object.keys(options).map((name) => `--${name}`);

function bash(commands: readonly Command[]): string {
  const cases = commands.map(
    (command) =>
      `    ${command.name}) words="${[...listSubcommands(command), ...listFlags(command), '--help'].join(' ')}" ;;`,
  );
  return [
    '# conclave completion bash',
    '_conclave() {',
    '  local words i name="" current="${COMP_WORDS[COMP_CWORD]}"',
    '  COMPREPLY=()',
    '  for ((i = 1; i < COMP_CWORD; i++)); do',
    '    case "${COMP_WORDS[i]}" in',
    '      --) return ;;',
    `      ${commands.map(({ name }) => name).join('|')}) name="\${name:-\${COMP_WORDS[i]}}" ;;`,
    '    esac',
    '  done',
    '  case "$name" in',
    `    '') words="${commands.map(({ name }) => name).join(' ')} help" ;;`,
    ...cases,
    '  esac',
    '  COMPREPLY=($(compgen -W "$words" -- "$current"))',
    '}',
    'complete -o default -F _conclave conclave',
  ].join('\n');
}

function zsh(commands: readonly Command[]): string {
  const quote = (text: string): string => `'${text.replaceAll("'", "'\\''").replaceAll(':', '\\:')}'`;
  const names = commands.map(({ name, summary }) => `    ${quote(name)}:${quote(summary.split('\n')[0] ?? '')}`);
  const cases = commands.map((command) => {
    const flags = Object.entries(command.options).map(
      ([name, { help }]) => `      ${quote(`--${name}`)}:${quote(help)}`,
    );
    const subcommands = listSubcommands(command).map((subcommand) => `      ${quote(subcommand)}`);
    return [`    ${command.name}) candidates=(`, ...subcommands, ...flags, '    ) ;;'].join('\n');
  });
  return [
    '#compdef conclave',
    '# conclave completion zsh',
    '_conclave() {',
    '  local -a candidates',
    '  local word name',
    '  for word in ${words[2,CURRENT-1]}; do',
    `    case $word in ${commands.map(({ name }) => name).join('|')}) name=$word; break ;; esac`,
    '  done',
    '  if [[ -z $name ]]; then',
    '    candidates=(',
    ...names,
    '    )',
    '    _describe command candidates',
    '    return',
    '  fi',
    '  case $name in',
    ...cases,
    '  esac',
    '  _describe argument candidates || _files',
    '}',
    'compdef _conclave conclave',
  ].join('\n');
}

function fish(commands: readonly Command[]): string {
  const quote = (text: string): string => `'${text.replaceAll(/[\\']/g, '\\$&')}'`;
  const lines = commands.flatMap((command) => {
    const condition = `-n '__fish_seen_subcommand_from ${command.name}'`;
    return [
      `complete -c conclave -n __fish_use_subcommand -a ${command.name} -d ${quote(command.summary.split('\n')[0] ?? '')}`,
      ...listSubcommands(command).map((subcommand) => `complete -c conclave ${condition} -a ${subcommand}`),
      ...Object.entries(command.options).map(([name, { help, type }]) => {
        const value = type === 'string' ? ' -r' : '';
        return `complete -c conclave ${condition} -l ${name}${value} -d ${quote(help)}`;
      }),
    ];
  });
  return ['# conclave completion fish', 'complete -c conclave -f', ...lines].join('\n');
}
