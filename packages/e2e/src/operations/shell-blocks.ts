import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '@conclave/tooling/workspace';

/** Returns the `sh` code blocks of a page in docs/operations, in order. `heading` selects one section. */
export function shellBlocks(page: string, heading?: string): string[] {
  const whole = readFileSync(join(root, 'docs/operations', page), 'utf8');
  const text = heading === undefined ? whole : whole.split(/^##+ /m).find((part) => part.startsWith(`${heading}\n`));
  if (text === undefined) throw new Error(`docs/operations/${page} has no section "${heading}"`);
  return [...text.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block = '']) => block);
}
