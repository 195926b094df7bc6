// Shell completion scripts. Each one contains the whole command tree, so that Tab does not have to start Node.js.
//
// All of them work alike. They follow the typed words down the tree, skipping the values of flags, and look up the
// resulting context. A context without an entry completes file names.
import { quoteForShell } from '../output.ts';
import { type Command, listCommands } from './command.ts';
import { flagName } from './flag.ts';

interface Completions {
  /** Every command, such as `conclave token`. */
  readonly commands: readonly string[];
  readonly flagsWithValue: readonly string[];
  /**
   * Words and their descriptions for each context: `conclave auth` has subcommands, `conclave get -` has flags and
   * `conclave get --consistency` has values.
   */
  readonly contexts: readonly (readonly [context: string, offers: readonly (readonly [string, string])[]])[];
}

export function collectCompletions(program: Command): Completions {
  const commands = new Map(listCommands(program).map(({ node, path }) => [['conclave', ...path].join(' '), node]));
  const flagsWithValue = new Set<string>();
  const contexts = new Map<string, [string, string][]>();
  const offer = (context: string, word: string, description: string): void => {
    contexts.getOrInsert(context, []).push([word, description]);
  };
  for (const [name, { flags = {}, subcommands = {} }] of commands) {
    for (const [word, { summary }] of Object.entries(subcommands)) offer(name, word, summary);
    for (const [key, { choices = [], help, placeholder }] of Object.entries(flags)) {
      offer(`${name} -`, flagName(key), help);
      if (placeholder !== undefined) flagsWithValue.add(flagName(key));
      for (const value of choices) offer(`${name} ${flagName(key)}`, value, '');
    }
    offer(`${name} -`, '--help', 'show the help');
  }
  // `help` is followed by the same words as `conclave` itself.
  commands.delete('conclave help');
  return { commands: [...commands.keys()], flagsWithValue: [...flagsWithValue], contexts: [...contexts] };
}

export function bashScript({ commands, contexts, flagsWithValue }: Completions): string {
  const cases = contexts.map(([context, offers]) => `'${context}') offers='${offers.map(([word]) => word).join(' ')}'`);
  return `# conclave completion bash
_conclave() {
  local context=conclave flag= offers= word current=\${COMP_WORDS[COMP_CWORD]}
  COMPREPLY=()
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $word == = ]] && continue
    [[ $flag && $word != -* ]] && flag= && continue
    flag=
    case $word in --) return ;; ${flagsWithValue.join('|')}) flag=$word ;; esac
    case "$context $word" in ${commands.map(quoteForShell).join('|')}) context+=" $word" ;; esac
  done
  if [[ $current == -* ]]; then context+=' -'; elif [[ $flag ]]; then context+=" $flag"; fi
  case $context in
    ${cases.join(' ;;\n    ')} ;;
  esac
  COMPREPLY=($(compgen -W "$offers" -- "\${current#=}"))
}
complete -o default -F _conclave conclave`;
}

export function zshScript({ commands, contexts, flagsWithValue }: Completions): string {
  const cases = contexts.map(([context, offers]) => {
    return `'${context}') offers=(${offers.map((offer) => quoteForShell(offer.filter(Boolean).join(':'))).join(' ')})`;
  });
  return `#compdef conclave
_conclave() {
  local context=conclave flag word
  local -a offers
  for word in \${words[2,CURRENT-1]}; do
    [[ -n $flag && $word != -* ]] && flag= && continue
    flag=
    case $word in --) _files; return ;; ${flagsWithValue.join('|')}) flag=$word ;; esac
    case "$context $word" in ${commands.map(quoteForShell).join('|')}) context+=" $word" ;; esac
  done
  if [[ $PREFIX == -* ]]; then context+=' -'; elif [[ -n $flag ]]; then context+=" $flag"; fi
  case $context in
    ${cases.join(' ;;\n    ')} ;;
  esac
  _describe argument offers || _files
}
# When zsh loads this file from fpath, it is already completing.
if [[ $funcstack[1] == _conclave ]]; then _conclave; else compdef _conclave conclave; fi`;
}

export function fishScript({ commands, contexts, flagsWithValue }: Completions): string {
  const cases = contexts.map(([context, offers]) => {
    return `case '${context}'; printf '%s\\t%s\\n' ${offers.flat().map(quoteForShell).join(' ')}`;
  });
  return `# conclave completion fish
function __conclave_offers
  set -l context conclave
  set -l flag
  for word in (commandline -opc)[2..]
    if test -n "$flag"; and not string match -q -- '-*' $word; set flag; continue; end
    set flag (string match -r -- '^(?:${flagsWithValue.join('|')})$' $word)
    if test "$word" = --; __fish_complete_path (commandline -ct); return; end
    if contains -- "$context $word" ${commands.map(quoteForShell).join(' ')}; set context "$context $word"; end
  end
  if string match -q -- '-*' (commandline -ct); set flag -; end
  switch (string join -- ' ' $context $flag)
    ${cases.join('\n    ')}
    case '*'; __fish_complete_path (commandline -ct)
  end
end
complete -c conclave -f -a '(__conclave_offers)'`;
}
