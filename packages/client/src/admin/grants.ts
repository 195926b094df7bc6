// The text form of grants, such as `keys read,write payments/`.

import { ConclaveError, compareBytes, endOfPrefix, invalidArgument, toBytes, toLatin1 } from '@conclave/formats';
import type { Grant, KeyRange, Permission } from '@conclave/protocol';
import { KeySpace } from '../entries/key-space.ts';

const lockActions = ['read', 'hold', 'revoke'];
const areas: ReadonlyMap<string, { readonly actions: readonly string[]; readonly hasScope: boolean }> = new Map([
  ['keys', { actions: ['read', 'write'], hasScope: true }],
  ['locks', { actions: lockActions, hasScope: true }],
  ['semaphores', { actions: lockActions, hasScope: true }],
  ['elections', { actions: lockActions, hasScope: true }],
  ['sessions', { actions: ['read', 'revoke'], hasScope: false }],
  ['cluster', { actions: ['read', 'operate'], hasScope: false }],
  ['backups', { actions: ['read'], hasScope: false }],
]);

/** Returns one grant for each action in the text. Throws INVALID_ARGUMENT. */
export function parseGrant(text: string): Grant[] {
  if (typeof text !== 'string') throw invalidArgument('grant', 'a string such as "keys read payments/"', text);
  if (text.trim() === 'admin') return [{ permission: 'admin', range: null }];
  const [name = '', list = '', ...scope] = text.trim().split(/\s+/);
  const area = areas.get(name);
  if (area === undefined) throw invalid(text, `start with one of ${[...areas.keys()].join(', ')}, or be "admin"`);
  const actions = list.split(',');
  if (!actions.every((action) => area.actions.includes(action))) {
    throw invalid(text, `have one or more of the actions ${area.actions.join()} after "${name}"`);
  }
  if (!area.hasScope && scope.length > 0) throw invalid(text, 'end after its actions');
  const range = area.hasScope ? parseScope(text, scope) : null;
  return actions.map((action) => ({ permission: `${name} ${action}` as Permission, range }));
}

function parseScope(text: string, words: readonly string[]): KeyRange | null {
  const [first = '', separator, last = ''] = words;
  if (words.length === 3 && separator === '..') {
    const [key, end] = [first, last].map((word) => decode(text, word === '*' ? '' : word)) as [Uint8Array, Uint8Array];
    if (end.length > 0 && compareBytes(key, end) >= 0) throw invalid(text, 'have a range that ends after its start');
    return { key, end };
  }
  // A missing scope does not mean everything, because it may come from an unset variable.
  if (words.length !== 1) throw invalid(text, 'end with one scope: NAME, PREFIX/, PREFIX*, FROM .. TO, or * for all');
  if (first === '*') return null;
  const key = decode(text, first.replace(/\*$/, ''));
  return new KeySpace().range(/[*/]$/.test(first) ? { prefix: key } : key);
}

function decode(text: string, word: string): Uint8Array {
  if (/\*|\\(?!x[\da-fA-F]{2})/.test(word)) throw invalid(text, 'use * only at its end, and \\ only in \\xNN');
  // A list, a range without spaces or a quoted name would be read as one literal name and match no key.
  if (/[,'"]|\.\./.test(word)) throw invalid(text, 'have one unquoted scope, with a comma, quote or .. only as \\xNN');
  const bytes = word
    .split(/\\x(..)/)
    .flatMap((part, i) => (i % 2 === 0 ? [...toBytes(part, 'grant')] : Number.parseInt(part, 16)));
  return Uint8Array.from(bytes);
}

function invalid(text: string, expected: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', `the grant ${JSON.stringify(text)} must ${expected}`);
}

/** Returns texts that `parseGrant` accepts. Grants with the same area and scope share one text. */
export function formatGrants(grants: readonly Grant[]): string[] {
  const groups = new Map<string, { area: string; actions: Set<string>; scope: string }>();
  for (const { permission, range } of grants) {
    const [area = '', action = ''] = permission.split(' ');
    const scope = areas.get(area)?.hasScope === true ? formatScope(range) : '';
    const group = groups.get(`${area} ${scope}`) ?? { area, actions: new Set(), scope };
    group.actions.add(action);
    groups.set(`${area} ${scope}`, group);
  }
  return Array.from(groups.values(), ({ actions, area, scope }) => `${area} ${[...actions].join()} ${scope}`.trim());
}

function formatScope(range: KeyRange | null): string {
  if (range === null) return '*';
  const start = escapeScope(range.key);
  if (range.end === null) return start.replace(/\/$/, '\\x2f');
  if (compareBytes(range.end, endOfPrefix(range.key)) !== 0)
    return `${start || '*'} .. ${escapeScope(range.end) || '*'}`;
  return start.endsWith('/') ? start : `${start}*`;
}

/** Escapes everything but visible ASCII, so that different scopes never look the same. */
function escapeScope(bytes: Uint8Array): string {
  return toLatin1(bytes).replace(
    /[^!-~]|[*\\,'"]|\.(?=\.)/g,
    (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}
