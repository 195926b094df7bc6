import { createInterface } from 'node:readline';
import { type Flag, toggle } from './command-line/flag.ts';

export const yes: Flag<boolean> = { ...toggle('do not prompt for confirmation'), short: '-y' };

/** Asks a yes-or-no question on the terminal. Without a terminal, the answer is no. */
export async function confirm(question: string): Promise<boolean> {
  if (!process.stdin.isTTY) return false;
  process.stderr.write(`${question} [y/N] `);
  const answers = createInterface({ input: process.stdin });
  try {
    for await (const answer of answers) return /^y(?:es)?$/i.test(answer.trim());
    return false;
  } finally {
    // An open interface would take keystrokes from a child process.
    answers.close();
  }
}
