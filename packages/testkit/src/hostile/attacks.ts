import type { Attack } from './attack.ts';
import * as connections from './attacks/connections.ts';
import * as http from './attacks/http.ts';
import * as messages from './attacks/messages.ts';
import * as reads from './attacks/reads.ts';
import * as requests from './attacks/requests.ts';
import * as tables from './attacks/tables.ts';
import * as watches from './attacks/watches.ts';
import * as webSocket from './attacks/web-socket.ts';

/** Attacks on TCP, HTTP and WebSocket. */
export const transportAttacks: readonly Attack[] = attacksIn(http, connections, webSocket);

/** Attacks that use the client protocol. */
export const requestAttacks: readonly Attack[] = attacksIn(reads, watches, requests, tables, messages);

export const attacks: readonly Attack[] = [...transportAttacks, ...requestAttacks];

function attacksIn(...modules: readonly object[]): Attack[] {
  return modules
    .flatMap((module): unknown[] => Object.values(module))
    .filter((value): value is Attack => typeof value === 'object' && value !== null && 'run' in value);
}

export function findAttack(name: string): Attack {
  const match = attacks.find((attack) => attack.name === name);
  if (match === undefined)
    throw new Error(`unknown attack ${name}, expected one of: ${attacks.map((attack) => attack.name).join(', ')}`);
  return match;
}
