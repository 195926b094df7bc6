import type { LostLock } from '@conclave/client/internal';
import { isJobLock } from '@conclave/formats';
import { attribution, moment, type NamespaceOf, sentences, type TimelineEntry } from './entry.ts';

const maxNamedLocks = 5;
/** A client gives up its holds one by one, so the records of one stall can be this far apart. */
const sameLossMs = 5_000;

/** Returns one entry for the locks that a session lost together in a namespace. `losses` are newest first. */
export function describeLosses(losses: readonly LostLock[], namespaceOf: NamespaceOf): TimelineEntry[] {
  const groups: LostLock[][] = [];
  const latest = new Map<string, LostLock[]>();
  for (const loss of losses) {
    // A job that this interrupts runs again, and has its own entry if it fails. A shard's loss has one too.
    const isInterruption = loss.cause === 'expired' || loss.cause === 'exited';
    if (isInterruption && loss.locks.every(({ name }) => isJobLock(name))) continue;
    const id = JSON.stringify([loss.session, loss.cause, loss.by, loss.reason, namespaceOf(loss.locks[0]!.name)]);
    let group = latest.get(id);
    if (group === undefined || group[0]!.lostAt.getTime() - loss.lostAt.getTime() > sameLossMs) {
      group = [];
      groups.push(group);
      latest.set(id, group);
    }
    group.push(loss);
  }
  return groups.map((group) => describeGroup(group.toReversed(), namespaceOf));
}

function describeGroup(group: readonly LostLock[], namespaceOf: NamespaceOf): TimelineEntry {
  const loss = group.find(({ explanation }) => explanation !== null) ?? group[0]!;
  const [first, ...others] = group.flatMap(({ locks }) => locks);
  const { kind, name } = first!;
  const holder = loss.process ?? loss.owner ?? `Session ${loss.session}`;
  const named = others.slice(0, maxNamedLocks).map((other) => other.name);
  const rest = others.length > named.length ? ` and ${others.length - named.length} more` : '';
  return {
    kind: 'lost-lock',
    // In many deployments, processes end without a release. A loss without an explanation is probably one of those.
    tone: loss.cause === 'exited' || (loss.explanation === null && !wasCutOff(loss)) ? 'warn' : 'bad',
    ...moment(loss.lostAt),
    namespace: namespaceOf(name),
    title: `${holder} lost the ${kind === 'election' ? 'leadership of' : kind} ${name}`,
    detail: sentences(describeCause(loss), others.length === 0 ? '' : `It also lost ${named.join(', ')}${rest}`),
    target: { type: 'lock', kind, name },
  };
}

function wasCutOff({ cause, reason }: LostLock): boolean {
  return cause === 'expired' && reason !== null;
}

function describeCause(loss: LostLock): string {
  const { by, cause, explanation, reason } = loss;
  if (wasCutOff(loss)) return `Its session expired, because the cluster had cut the client off: ${reason}`;
  if (cause === 'exited') return `Its process ended with ${explanation}`;
  if (cause !== 'expired')
    return `${cause === 'revoked' ? 'The hold' : 'Its session'} was revoked${attribution(by, reason)}`;
  if (explanation !== null) return `The hold expired. The client reports: ${explanation}`;
  return 'Its session expired, and the client has not said why. It may have crashed, been killed or lost its network';
}
