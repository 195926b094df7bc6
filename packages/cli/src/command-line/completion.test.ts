// Runs the scripts in the real shells. CI installs all three.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { loadProgram } from '../commands.ts';
import { bashScript, collectCompletions, fishScript, zshScript } from './completion.ts';

const completions = collectCompletions(await loadProgram());
const directory = mkdtempSync(join(tmpdir(), 'conclave-completion-'));
after(() => rmSync(directory, { recursive: true }));

/** Each driver prints one line of offers for each of its arguments. */
const shells = {
  bash: {
    script: bashScript,
    driver: `source _conclave
      for line in "$@"; do
        read -ra COMP_WORDS <<<"$line."
        COMP_CWORD=$((\${#COMP_WORDS[@]} - 1))
        COMP_WORDS[COMP_CWORD]=\${COMP_WORDS[COMP_CWORD]%.}
        _conclave
        echo "\${COMPREPLY[*]}"
      done`,
  },
  // Zsh completes only in a terminal. It loads the script from fpath, as it does after an installation.
  zsh: {
    script: zshScript,
    driver: String.raw`zmodload zsh/zpty
      print -r 'fpath=($PWD $fpath); autoload compinit; compinit -u -D; bindkey -e
        compadd() {
          local -a found
          [[ " $* " == *" -"[ODA]" "* ]] && { builtin compadd "$@"; return }
          builtin compadd -O found "$@"
          print -rn -- " $found" >>offers
        }
        offer() { zle complete-word; print >>offers; BUFFER=; print DONE }
        zle -N offer; bindkey "^I" offer; PS1=READY' >setup
      zpty shell zsh -fi
      zpty -w shell 'source ./setup'
      zpty -r shell output '*READY*'
      for line in "$@"; do zpty -wn shell "$line"$'\t'; zpty -r shell output '*DONE*'; done
      zpty -d shell
      cat offers`,
  },
  fish: {
    script: fishScript,
    driver: String.raw`source _conclave
      for line in $argv; echo (complete -C $line | string replace -r '\t.*' ''); end`,
  },
};

const expected = {
  'conclave sna': 'snapshot',
  'conclave snapshot in': 'inspect',
  'conclave token ': 'create list revoke',
  'conclave help token ': 'create list revoke',
  'conclave --namespace lock token --json ': 'create list revoke',
  'conclave token revoke --n': '--now',
  'conclave token create --n': '--note',
  'conclave get lock --consistency l': 'linearizable local',
  'conclave lock x --kill': '--kill-after',
  'conclave lock x -- --kill': '',
  'conclave token --data cre': '',
};

for (const [shell, { driver, script }] of Object.entries(shells)) {
  const skip = spawnSync(shell, ['--version']).error !== undefined;
  test(`${shell} completes commands, flags and values at every depth, but not after --`, { skip }, () => {
    writeFileSync(join(directory, '_conclave'), script(completions));
    writeFileSync(join(directory, 'driver'), driver);
    const lines = Object.keys(expected);
    const options = { cwd: directory, env: { ...process.env, HOME: directory }, timeout: 60_000 };
    const { stderr, stdout } = spawnSync(shell, ['driver', ...lines], { ...options, encoding: 'utf8' });
    const offers = stdout.split('\n').map((line) => [...new Set(line.match(/\S+/g))].toSorted().join(' '));
    assert.deepEqual(Object.fromEntries(lines.map((line, i) => [line, offers[i]])), expected, stderr || undefined);
  });
}
