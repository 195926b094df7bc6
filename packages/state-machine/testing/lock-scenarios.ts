import assert from 'node:assert/strict';
import type { LockDescription, LockName } from '@conclave/protocol';
import type { Applied } from '../src/apply.ts';
import { MachineMember } from './member.ts';
import { sessionOpen } from './operations.ts';

export function withSessions(count: number): MachineMember {
  const member = new MachineMember();
  for (let i = 0; i < count; i++) member.do(sessionOpen(i));
  return member;
}

export function describeLock(member: MachineMember, name: LockName): LockDescription {
  const found = member.machine.query({ type: 'lock', name });
  assert.ok(found.type === 'lock');
  return found.lock;
}

export function stateOf({ response }: Applied): { readonly state: string } {
  assert.ok(
    response?.type === 'lockAcquire',
    response?.type === 'error' ? response.message : 'expected an acquire result',
  );
  const { type: _, revision: __, ...state } = response;
  return state;
}

/** Returns the granted requests as `session:sequence`, in notification order. */
export function granted({ notifications }: Applied): string[] {
  return notifications.flatMap((notification) =>
    notification.type === 'granted' ? `${notification.session}:${notification.sequence}` : [],
  );
}

export function codeOf({ response }: Applied): string | null {
  return response?.type === 'error' ? response.code : null;
}
