import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import { root } from '@conclave/tooling/workspace';

/** Programs run without a loader, as users run them, but on the packages' sources. */
export const fromSource: readonly string[] = ['--conditions=conclave-source'];

const printTimeoutMs = 30_000;

/** Starts a program from docs/examples. */
export function program(name: string, args: readonly string[], env: Readonly<Record<string, string>> = {}): Child {
  return new Child([...fromSource, join(root, 'docs/examples', name), ...args], { cwd: root, env });
}

/** Waits for an output line that matches `pattern` and returns the first capture group. */
export async function waitForOutput(child: Child, pattern: RegExp): Promise<string> {
  const line = await child.line(pattern, printTimeoutMs);
  return pattern.exec(line)?.[1] ?? line;
}
