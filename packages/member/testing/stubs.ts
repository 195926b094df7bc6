import { supportedLevels } from '@conclave/protocol';
import { type Admission, createAdmission } from '../src/admission/admission.ts';
import { memoryBudgets } from '../src/admission/limits.ts';
import { type ControlledMemory, MemoryController } from '../src/admission/memory-controller.ts';
import type { Leadership, LocalLeader, MemberContext } from '../src/component.ts';
import { Random } from '../src/in-memory/random.ts';
import { Meters } from '../src/meters.ts';
import type { PeerMessage } from '../src/peers/messages.ts';
import type { PeerMessenger } from '../src/peers/messenger.ts';
import type { RaftDriver } from '../src/replication/raft-driver.ts';
import { defaultTuning } from '../src/tuning.ts';

type DeepPartial<T> = T extends (...args: never[]) => unknown ? T : { [Key in keyof T]?: DeepPartial<T[Key]> };

const ignore = (): void => {};

/** Returns a test double that implements only the given members. */
export function stub<T>(members: DeepPartial<T>): T {
  return members as T;
}

/** Returns a context for unit tests. By default, time is frozen, timers never fire and fatal errors are thrown. */
export function stubContext(overrides: DeepPartial<MemberContext> = {}): MemberContext {
  const failed = (error: unknown): void => {
    throw error;
  };
  return stub<MemberContext>({
    clock: { nowMs: () => 0, wallMs: () => 0 },
    timers: { after: () => ignore, soon: ignore },
    log: { info: ignore, warn: ignore, error: ignore },
    prng: new Random(1),
    meters: new Meters(),
    levels: supportedLevels,
    ...overrides,
    settings: { id: 1, electionMs: 1_000, heartbeatMs: 100, ...overrides.settings },
    tuning: { ...defaultTuning, ...overrides.tuning },
    events: { failed, ...overrides.events },
  });
}

/** Returns a messenger that passes each outgoing message to `onSend`. Every request has ID 1. */
export function stubMessenger(onSend: (message: PeerMessage) => void = ignore): PeerMessenger {
  return stub<PeerMessenger>({
    on: ignore,
    nextRequestId: () => 1,
    bulkBacklogBytes: () => 0,
    send: (_, message) => onSend(message),
  });
}

export const idleDriver: Pick<RaftDriver, 'push' | 'wake'> = { push: ignore, wake: ignore };

/** Describes a leadership change. Pass `local` if the member under test is the leader. */
export function leadership(leaderId: number | null, local: DeepPartial<LocalLeader> | null = null): Leadership {
  return stub<Leadership>({ leaderId, local });
}

/** Returns a scheduler and pools with the default budget. */
export function stubAdmission(context: MemberContext): Admission {
  return createAdmission(context, memoryBudgets.default);
}

/** Returns a process whose heap has no garbage, and whose resident memory is ample. */
export function stubMemory(usedShare: () => number): ControlledMemory {
  return {
    Controller: MemoryController,
    usedShare,
    collect: async () => usedShare(),
    resident: () => ({ usedBytes: 0, limitBytes: 2 ** 40 }),
  };
}
