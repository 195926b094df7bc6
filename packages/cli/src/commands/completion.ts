import type { Command } from '../command-line/command.ts';
import { bashScript, collectCompletions, fishScript, zshScript } from '../command-line/completion.ts';

/** Takes the tree as a parameter to avoid a circular import. */
export function completion(loadProgram: () => Promise<Command>): Command {
  const shell = (name: string, format: typeof bashScript, file: string): Command => ({
    summary: `Print the script for ${name}.`,
    details: [`To install it: conclave completion ${name} >${file}`],
    run: async () => console.log(format(collectCompletions(await loadProgram()))),
  });
  return {
    summary: 'Generate a shell completion script.',
    subcommands: {
      bash: shell('bash', bashScript, '/etc/bash_completion.d/conclave'),
      zsh: shell('zsh', zshScript, '"${fpath[1]}/_conclave"'),
      fish: shell('fish', fishScript, '~/.config/fish/completions/conclave.fish'),
    },
  };
}
