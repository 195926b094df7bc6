import { type Command, command } from '../command-line/command.ts';
import { bashScript, collectCompletions, fishScript, zshScript } from '../command-line/completion.ts';
import { parseChoice } from '../command-line/flag.ts';

const scripts = { bash: bashScript, zsh: zshScript, fish: fishScript };

/** Takes the tree as a parameter to avoid a circular import. */
export function completion(loadProgram: () => Promise<Command>): Command {
  return command({
    summary: 'Print the completion script for bash, zsh or fish.',
    details: [
      'To install it:',
      '  conclave completion bash >/etc/bash_completion.d/conclave',
      '  conclave completion zsh >"${fpath[1]}/_conclave"',
      '  conclave completion fish >~/.config/fish/completions/conclave.fish',
    ],
    arguments: ['SHELL'],
    async run(_flags, shell) {
      const format = scripts[parseChoice('SHELL', shell, ['bash', 'zsh', 'fish'])];
      console.log(format(collectCompletions(await loadProgram())));
    },
  });
}
