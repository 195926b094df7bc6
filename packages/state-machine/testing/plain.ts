// Converts results and events to plain data for `deepEqual`.
import type { KeyEvent, RevisionEvents } from '@conclave/protocol';

export function hex(input: Uint8Array): string {
  return input.toHex();
}

export function fromHex(input: string): Uint8Array {
  return Uint8Array.fromHex(input);
}

export function bytes(input: string): Uint8Array {
  return Uint8Array.from(input, (char) => char.charCodeAt(0));
}

export function text(value: Uint8Array): string {
  return String.fromCharCode(...value);
}

/** Every byte array becomes hex, at any depth. */
export function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return `0x${hex(value)}`;
  if (Array.isArray(value)) return value.map(plain);
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
}

export function plainEvents(revisions: readonly RevisionEvents[]): unknown {
  return revisions.map((revision) => plain({ ...revision, events: revision.events.map(plainEvent) }));
}

/** Includes the lazy `previous` entry. */
export function plainEvent(event: KeyEvent): unknown {
  const { previous } = event;
  if (event.type === 'put') return { type: 'put', entry: event.entry, previous };
  return { type: 'delete', key: event.key, cause: event.cause, leaseEnd: event.leaseEnd, previous };
}
