// A page or a Cloudflare Worker has no files, host name or process ID.

import type { Credentials } from '@conclave/formats';
import type { Compression, Environment, HostTimers, Timers } from './environment.ts';

export const hostTimers: HostTimers = globalThis;

export const compression: Compression | undefined = undefined;

export const everyTurn: Timers['everyTurn'] = undefined;

export function explainFakeTimers(): string | null {
  return null;
}

export function tokenFileCredentials(): Credentials | undefined {
  return undefined;
}

export const labelSession: Environment['labelSession'] = undefined;

export const onExit: Environment['onExit'] = undefined;

export function readOptionalVariable(_name: string): string | undefined {
  return undefined;
}
