import { ProtocolError } from '@conclave/protocol';

/** Enough to start a validator's process, or to check an ordinary document: 32 MiB. */
export const minReservationBytes = 33_554_432;
/** A rollback must pass when memory is short, so emergencies may also use half of the member's smallest reserve. */
const emergencyBytes = 67_108_864;

export type Lane = 'ordinary' | 'emergency';

export interface Reservation extends Disposable {
  readonly bytes: number;
}

/**
 * Divides a member's spare memory among its validators, which share its container. They reserve memory before they use
 * it, because a member that is busy cannot stop them in time.
 */
export class ValidatorMemory {
  readonly #measureSpareBytes: () => number;
  #reservedBytes = 0;

  constructor(measureSpareBytes: () => number) {
    this.#measureSpareBytes = measureSpareBytes;
  }

  /** Reserves up to `wantedBytes` until the result is disposed. Throws UNAVAILABLE if too little memory is left. */
  reserve(wantedBytes: number, lane: Lane = 'ordinary'): Reservation {
    const freeBytes = this.#measureSpareBytes() + (lane === 'emergency' ? emergencyBytes : 0) - this.#reservedBytes;
    if (freeBytes < minReservationBytes) throw memoryShortage();
    // The other half remains for the member.
    const bytes = Math.min(wantedBytes, Math.max(Math.floor(freeBytes / 2), minReservationBytes));
    this.#reservedBytes += bytes;
    return {
      bytes,
      [Symbol.dispose]: () => {
        this.#reservedBytes -= bytes;
      },
    };
  }
}

export function memoryShortage(): ProtocolError {
  return new ProtocolError('UNAVAILABLE', 'the member has too little free memory to check the value');
}
