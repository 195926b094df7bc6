// A flag is *killed* from its kill switch until a change switches it on. Only the history knows which flags are.

import { type CallOptions, type Client, ConclaveError, type Entry } from '@conclave/client';
import type { KeyRevision } from '@conclave/client/history';
import { parseJson } from '@conclave/client/internal';
import { type Change, readChanges, toRelease } from './document-history.ts';
import { flagsOf, losesFalse, offTextOf, readSwitch, withFlagOff } from './flags/flags.ts';
import { withJson } from './json-edit.ts';
import { fieldsOf, type JsonNode, locateJson, textOf } from './json-text.ts';
import { releaseKey } from './records.ts';

/** A flag that has been off since its kill switch, with the origin of that write. */
export interface KilledFlag extends Pick<KeyRevision, 'author' | 'reason' | 'revision'> {
  readonly flag: string;
}

/** The search parses whole documents, and a flag that was never on would take it back to the flag's creation. */
const maxSearchedChanges = 200;

/** Returns the flags that have been off since a kill switch, and that replacing `stable` with `text` switches on. */
export async function findRevivedFlags(
  root: Client,
  key: string,
  stable: string,
  text: string,
  options: CallOptions,
): Promise<KilledFlag[]> {
  const next = flagsIn(text);
  const revived = [...flagsIn(stable)].flatMap(([flag, node]) => (!isOn(node) && isOn(next.get(flag)) ? flag : []));
  return findKilled(root, key, revived, (_change, searched) => searched < maxSearchedChanges, options);
}

/** Returns the value of `old`, but with the flags off that have been killed since. */
export async function keepKillSwitches(
  root: Client,
  key: string,
  stable: string,
  old: Entry,
  options: CallOptions,
): Promise<{ readonly keptOff: string[]; readonly value: Uint8Array }> {
  let text = old.text();
  const [now, then] = [flagsIn(stable), flagsIn(text)];
  const isLost = (flag: string): boolean => losesFalse(now.get(flag), then.get(flag));
  const revived = [...new Set([...now.keys(), ...then.keys()])].filter(
    (flag) => !isOn(now.get(flag)) && (isOn(then.get(flag)) || isLost(flag)),
  );
  const isNewer = ({ revision }: Change): boolean => revision > old.modRevision;
  const hasFlags = isJson(text) && fieldsOf(locateJson(text)).get('flags')?.kind === 'object';
  const killed = hasFlags ? await findKilled(root, key, revived, isNewer, options) : [];
  for (const { flag } of killed) {
    text = isLost(flag)
      ? withJson(text, ['flags', flag], bareOff(now.get(flag) as JsonNode))
      : (withFlagOff(text, flag) ?? text);
  }
  if (text === old.text()) return { keptOff: [], value: old.value };
  return { keptOff: killed.map(({ flag }) => flag), value: new TextEncoder().encode(text) };
}

/** Leaves out the rules of a flag, because they may refer to evaluators that an older document lacks. */
function bareOff(node: JsonNode): string {
  const variants: unknown = JSON.parse(textOf(fieldsOf(node).get('variants') as JsonNode));
  return JSON.stringify({ state: 'ENABLED', variants, defaultVariant: readSwitch(node).booleans?.off });
}

/** Returns those of `flags` that are killed. None of them may be on now. */
async function findKilled(
  root: Client,
  key: string,
  flags: readonly string[],
  isInScope: (change: Change, searched: number) => boolean,
  options: CallOptions,
): Promise<KilledFlag[]> {
  const pending = new Set(flags);
  const killed: KilledFlag[] = [];
  let searched = 0;
  for await (const change of pending.size === 0 ? [] : readChanges(root, key, options)) {
    if (!isInScope(change, searched++)) break;
    const { author, emergency, previous, reason, revision } = change;
    const before = flagsIn(previous?.text() ?? '{}');
    const named = await findUnchangedFlag(root, key, change, options);
    for (const flag of pending) {
      if (flag !== named && !isOn(before.get(flag))) continue;
      pending.delete(flag);
      if (emergency === 'kill-switch') killed.push({ flag, author, reason, revision });
    }
    if (pending.size === 0) break;
  }
  return killed;
}

/** The kill switch of a flag that was already off leaves the text as it is, so only the release names the flag. */
async function findUnchangedFlag(
  root: Client,
  key: string,
  { emergency, entry, previous, revision }: Change,
  options: CallOptions,
): Promise<string | undefined> {
  if (emergency !== 'kill-switch' || (previous !== null && previous.text() !== entry?.text())) return undefined;
  try {
    return toRelease(await root.get(releaseKey(key), { ...options, revision }))?.switchedOff;
  } catch (error) {
    if (ConclaveError.is(error, 'COMPACTED') || ConclaveError.is(error, 'PERMISSION_DENIED')) return undefined;
    throw error;
  }
}

/** An unmanaged document can hold any text. */
function flagsIn(text: string): ReadonlyMap<string, JsonNode> {
  return new Map(isJson(text) ? [...flagsOf(text)].filter(([, node]) => fieldsOf(node).has('variants')) : []);
}

function isJson(text: string): boolean {
  try {
    parseJson(text);
    return true;
  } catch {
    return false;
  }
}

function isOn(node: JsonNode | undefined): boolean {
  return node !== undefined && offTextOf(node) !== textOf(node);
}
