import type { Client, HoldOptions, Leadership, Lock, LockChoice, LockMode, SingleLock } from '@conclave/client';
import type { Random } from '@conclave/member/in-memory';
import type { ClientSettings } from './settings.ts';

/** A lock, set of locks, permit or leadership that an application intends to acquire. */
export interface Intent {
  /** Whether the cluster detects deadlocks that involve this request. If not, a nested request needs a timeout. */
  readonly detectsDeadlock: boolean;
  /** Resolves to null if a non-blocking attempt fails. */
  acquire(sdk: Client, options: HoldOptions): Promise<Lock | SingleLock | Leadership | null>;
}

/** The only lock held under default sessions. Their long TTL would stall the other locks when a client dies. */
export const defaultSessionLock = 'p0';
const sharedShare = 0.5;
const tryShare = 0.2;

/** Picks a random intent. There are few names, so contention is high. */
export function randomIntent(random: Random, { locks, permits, intentKinds }: ClientSettings, serial: number): Intent {
  const kind = random.pick(intentKinds);
  const name = `l${random.integer(0, locks)}`;
  const mode: LockMode = random.chance(sharedShare) ? 'shared' : 'exclusive';
  const isNonBlocking = random.chance(tryShare);
  switch (kind) {
    case 'lock':
      return exclusiveIntent(name, isNonBlocking);
    case 'shared':
      return {
        detectsDeadlock: true,
        acquire: async (sdk, options) =>
          isNonBlocking ? sdk.tryLock(name, { ...options, mode }) : sdk.lock(name, { ...options, mode }),
      };
    case 'several': {
      const choices = Array.from(
        { length: locks },
        (_, i): LockChoice => ({
          name: `l${i}`,
          mode: random.chance(sharedShare) ? 'shared' : 'exclusive',
        }),
      );
      return {
        detectsDeadlock: true,
        acquire: async (sdk, options) => sdk.lockAll(random.shuffle(choices), options),
      };
    }
    case 'permits': {
      const count = random.integer(1, permits + 1);
      return {
        detectsDeadlock: false,
        acquire: async (sdk, options) => {
          const semaphore = sdk.semaphore(name, { permits });
          return isNonBlocking ? semaphore.tryAcquire({ ...options, count }) : semaphore.acquire({ ...options, count });
        },
      };
    }
    case 'election':
      return {
        detectsDeadlock: true,
        acquire: async (sdk, options) => sdk.election(name).campaign(`leader ${serial}`, options),
      };
  }
}

export function exclusiveIntent(name: string, isNonBlocking: boolean): Intent {
  return {
    detectsDeadlock: true,
    acquire: async (sdk, options) => (isNonBlocking ? sdk.tryLock(name, options) : sdk.lock(name, options)),
  };
}
