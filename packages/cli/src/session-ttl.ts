import { limits } from '@conclave/protocol';
import { duration, type Flag } from './command-line/flag.ts';

/** Declares the `--ttl` of a session. Without a value, the cluster chooses. */
export function sessionTtl(help: string): Flag<number | undefined> {
  return { ...duration(help, limits.minTtlMs, limits.maxTtlMs), defaultHelp: '15s, or 1m in a large fleet' };
}
