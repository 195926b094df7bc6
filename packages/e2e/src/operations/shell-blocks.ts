import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '@conclave/tooling/workspace';

export interface CodeBlock {
  readonly language: string;
  readonly text: string;
}

/** Returns the code blocks of a page in docs/operations, in order. `heading` selects one section. */
export function codeBlocks(page: string, heading?: string): CodeBlock[] {
  const whole = readFileSync(join(root, 'docs/operations', page), 'utf8');
  const text = heading === undefined ? whole : whole.split(/^##+ /m).find((part) => part.startsWith(`${heading}\n`));
  if (text === undefined) throw new Error(`docs/operations/${page} has no section "${heading}"`);
  return [...text.matchAll(/^```(\w+)\n(.*?)^```$/gms)].map(([, language = '', code = '']) => ({
    language,
    text: code,
  }));
}

/** Like `codeBlocks`, but returns only the text of the `sh` blocks. */
export function shellBlocks(page: string, heading?: string): string[] {
  return codeBlocks(page, heading).flatMap(({ language, text }) => (language === 'sh' ? [text] : []));
}
