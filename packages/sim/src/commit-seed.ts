import { execFileSync } from 'node:child_process';

/** Derives a seed from the commit hash, so that each commit tests new seeds reproducibly. */
export function seedOfCommit(): number {
  const commit = execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' });
  return Number.parseInt(commit.slice(0, 7), 16);
}
