// The Spin model of P3. See docs/internals/lock-safety.md.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/packages.ts';

export const modelText: string = readFileSync(join(root, 'packages/sim/model/lock.pml'), 'utf8');

/** The rules that `-DWITHOUT` can remove. */
export const rules: readonly string[] = /mtype:Rule = \{([^}]*)\}/.exec(modelText)?.[1]?.match(/\w+/g) ?? [];
