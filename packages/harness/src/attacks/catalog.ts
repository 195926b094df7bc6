import type { Attack } from './attack.ts';
import * as connections from './catalog/connections.ts';
import * as grpc from './catalog/grpc.ts';
import * as http from './catalog/http.ts';
import { longKeys } from './catalog/keys.ts';
import * as messages from './catalog/messages.ts';
import * as reads from './catalog/reads.ts';
import * as requests from './catalog/requests.ts';
import * as tables from './catalog/tables.ts';
import * as watches from './catalog/watches.ts';
import * as webSocket from './catalog/web-socket.ts';

/** Attacks on TCP, HTTP, WebSocket and gRPC. */
export const transportAttacks: readonly Attack[] = attacksIn(http, connections, webSocket, grpc);

/** Attacks that use the client protocol. */
export const requestAttacks: readonly Attack[] = attacksIn(reads, watches, requests, tables, messages);

/** The attacks during which other clients are served. `longKeys` is not one, because only a quota divides keys. */
export const attacks: readonly Attack[] = [...transportAttacks, ...requestAttacks];

function attacksIn(...modules: readonly object[]): Attack[] {
  return modules
    .flatMap((module): unknown[] => Object.values(module))
    .filter((value): value is Attack => typeof value === 'object' && value !== null && 'run' in value);
}

export function findAttack(name: string): Attack {
  const match = [...attacks, longKeys].find((attack) => attack.name === name);
  if (match === undefined)
    throw new Error(`unknown attack ${name}, expected one of: ${attacks.map((attack) => attack.name).join(', ')}`);
  return match;
}
