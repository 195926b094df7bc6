// A person who follows docs/operations/kubernetes.md, with a shell and a `values.yaml`.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { parse, stringify } from 'yaml';
import { codeBlocks } from '../operations/shell-blocks.ts';
import { registryHost } from './company.ts';
import type { Sandbox } from './sandbox.ts';

/** Longer than the five minutes after which `helm --wait` gives up and says why. */
export const stepTimeoutMs = 330_000;
const pollMs = 1_000;

/** Returns the blocks of one language in a section of the page. */
export function blocks(heading: string, language = 'sh'): string[] {
  return codeBlocks('kubernetes.md', heading).flatMap((block) => (block.language === language ? [block.text] : []));
}

export class Reader {
  readonly #sandbox: Sandbox;
  readonly #values = {};

  constructor(sandbox: Sandbox) {
    this.#sandbox = sandbox;
  }

  /** Runs the lines in a new shell, and returns their output. Rejects if any command fails. */
  async run(...lines: readonly string[]): Promise<string> {
    const script = lines
      .join('\n')
      .replaceAll(/oci:\/\/ghcr\.io\/[^/]+/g, `oci://${registryHost}`)
      // `set -e` ignores a failure before `&&`.
      .replaceAll(/ &&\s/g, '\n');
    return this.#sandbox.run(script, { timeoutMs: stepTimeoutMs });
  }

  /** Returns the output of a command that must fail. */
  async refusal(command: string): Promise<string> {
    return this.run(`if (${command}) 2>&1; then exit 1; fi`);
  }

  /** Repeats a command until it succeeds and its output matches. */
  async waitForOutput(command: string, expected: RegExp): Promise<void> {
    let output: unknown;
    const matches = async (): Promise<boolean> => {
      output = await this.run(command).catch((error: unknown) => error);
      return typeof output === 'string' && expected.test(output);
    };
    await waitFor(matches, stepTimeoutMs, () => `${expected} is not in:\n${String(output)}`, pollMs);
  }

  /** Replaces top-level keys of `values.yaml`. */
  setValues(changes: object): void {
    this.save('values.yaml', stringify(Object.assign(this.#values, changes)));
  }

  save(file: string, content: string): void {
    writeFileSync(join(this.#sandbox.home, file), content);
  }

  /**
   * Goes through a section: runs its commands, and adds its YAML to the values. Each key of `edits` is replaced by its
   * value first. Returns the output of the last block.
   */
  async follow(heading: string, edits: Readonly<Record<string, string>> = {}): Promise<string> {
    let output = '';
    for (const block of codeBlocks('kubernetes.md', heading)) {
      let text = Object.entries(edits).reduce((edited, [from, to]) => edited.replaceAll(from, to), block.text);
      if (text.includes('age1…')) text = text.replace('age1…', await this.run('age-keygen -y backup.key'));
      if (block.language === 'yaml') this.setValues(parse(text) as object);
      if (block.language === 'sh') output = await this.run(text);
    }
    return output;
  }
}
