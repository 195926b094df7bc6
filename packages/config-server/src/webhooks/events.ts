// The text of each event. Receivers are outside the access rules, so no event quotes a value, a schema or a report.
import type { Revision } from '@conclave/client';
import type { Policy } from '@conclave/config';
import { type Change, type ReleaseRecord, requiresRelease, verifiedEndingOf } from '@conclave/config/internal';
import { stringifyJson, truncateUtf8 } from '@conclave/formats';
import { type Alarm, describeAlarm } from '@conclave/protocol';

export type EventType =
  | 'release.proposed'
  | 'release.approved'
  | 'release.completed'
  | 'release.rolled-back'
  | 'policy.changed'
  | 'alarm.raised'
  | 'alarm.cleared'
  | 'webhook.gap';

export interface WebhookEvent {
  readonly type: EventType;
  /** Unique among the events of its type. Every leader derives the same value. */
  readonly identity: string;
  readonly time: Date;
  /** One or two sentences of plain text. */
  readonly summary: string;
  /** The dashboard page where one can act, as the part of its URL after `#/`. */
  readonly page: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** A change whose author and time have not been compacted. */
export type DatedChange = Change & { readonly time: Date };

/** Limits on the keys in a summary. The event's `data` has all keys in full. */
const maxNamedDocuments = 3;
const maxNameBytes = 200;

/** Returns `null` for the steps of a rollout. `approval` is the role that the document's policy requires. */
export function releaseEvent(
  key: string,
  change: DatedChange,
  release: ReleaseRecord,
  approval: string | null,
): WebhookEvent | null {
  const { approver = null, author, documents, reason, state } = release;
  const { revision, time } = change;
  const event = (type: EventType, summary: string, more: object = {}): WebhookEvent => {
    const data = { revision, documents, author, reason, approver, ...more };
    return { type, identity: `${revision} ${key}`, time, summary, page: documentPage(key, 'release'), data };
  };
  const subject = `change to ${nameAll(documents)}${quoted(reason)}`;
  const whose = `${nameOf(author)}'s ${subject}`;
  if (state === 'rolling') return null;
  if (state === 'completed') return event('release.completed', `${whose} is now live.`);
  if (state === 'proposed' && approver !== null) {
    const { comment = null } = release;
    const summary = `${approver} approved ${whose}${comment === null ? '.' : `: ${comment}`}`;
    return event('release.approved', summary, { comment });
  }
  if (state === 'proposed') {
    const waits = approval === null ? '' : ` It waits for approval by the role ${approval}.`;
    return event('release.proposed', `${nameOf(author)} proposed a ${subject}.${waits}`, { approval });
  }
  const step = release.step === undefined ? null : release.step.index + 1;
  const cause = verifiedEndingOf(release, change.author);
  // The leader's reason repeats the outcome, in which an instance may quote a value.
  if (cause === 'failed') {
    const summary = `${whose} failed${step === null ? '' : ` in step ${step} of its rollout`}, and was rolled back.`;
    return event('release.rolled-back', summary, { cause, step, by: null, comment: null });
  }
  const [by, comment] = [change.author, change.reason || null];
  const summary = `${whose} was ${cause} by ${nameOf(by)}${comment === null ? '.' : `: ${comment}`}`;
  return event('release.rolled-back', summary, { cause, step, by, comment });
}

/**
 * The writer chooses the emergency. So a change counts as forced also if it writes the document without the release
 * that was required, and a forced change also names the fields of the policy that differ.
 */
export function policyEvent(key: string, change: DatedChange, document: 'put' | 'delete' | null): WebhookEvent {
  const { author, entry, previous, revision, time } = change;
  const [before, after] = [previous, entry].map((item) => (item?.json() ?? {}) as Policy) as [Policy, Policy];
  const fields = (Object.keys({ ...before, ...after }) as (keyof Policy)[]).filter(
    (field) => stringifyJson(before[field]) !== stringifyJson(after[field]),
  );
  // A deletion writes the policy as it is.
  const isDeletion = document === 'delete' && entry !== null;
  const forced = change.emergency === 'forced' || ((document === 'put' || isDeletion) && requiresRelease(before));
  const reason = change.reason || null;
  const verb = entry === null ? 'removed' : entry.version === 1 ? 'created' : 'changed';
  const action = isDeletion ? 'deleted' : forced ? 'forced a change to' : `${verb} the policy of`;
  const settings = fields.length === 0 ? '' : ` Changed settings: ${fields.join(', ')}.`;
  return {
    type: 'policy.changed',
    identity: `${revision} ${key}`,
    time,
    summary: `${nameOf(author)} ${action} ${nameAll([key])}${quoted(reason)}.${settings}`,
    page: documentPage(key, forced ? 'history' : 'policy'),
    data: { revision, documents: [key], author, reason, fields, forced, removed: entry === null },
  };
}

/** `serial` counts the webhook's alarm events. `detail` is `null` if the alarm has cleared. */
export function alarmEvent(
  { kind, member, severity }: Pick<Alarm, 'kind' | 'severity'> & { readonly member: number | null },
  detail: string | null,
  serial: number,
  time: Date,
): WebhookEvent {
  const { effect, remedy, title } = describeAlarm(kind);
  const name = `${title}${member === null ? '' : ` (member ${member})`}`;
  return {
    type: detail === null ? 'alarm.cleared' : 'alarm.raised',
    identity: `${serial} ${kind} ${member}`,
    time,
    summary: detail === null ? `Resolved: ${name}.` : `${name}: ${detail}. ${effect} ${remedy}`,
    page: 'cluster',
    data: { kind, member, severity, detail },
  };
}

/** Stands for events up to `revision` that are too old to send. */
export function expiryGap(revision: Revision, time: Date): WebhookEvent {
  const summary = `Notifications up to revision ${revision} were not delivered in time, and have been dropped.`;
  const data = { cause: 'expired', revision };
  return { type: 'webhook.gap', identity: `${revision}`, time, summary, page: 'config', data };
}

/** Stands for alarms that are too old to send, or whose incidents may have been evicted. */
export function alarmGap(serial: number, time: Date): WebhookEvent {
  const summary = 'Notifications of alarms were not delivered in time, and have been dropped.';
  return {
    type: 'webhook.gap',
    identity: `alarms ${serial}`,
    time,
    summary,
    page: 'timeline',
    data: { cause: 'alarms' },
  };
}

/** Stands for an event whose body the receiver has refused. */
export function refusalGap({ identity, page, time, type }: WebhookEvent, status: number): WebhookEvent {
  const summary = `A ${type} notification was dropped, because this receiver refused it with HTTP status ${status}.`;
  const data = { cause: 'refused', event: type };
  return { type: 'webhook.gap', identity: `${type} ${identity}`, time, summary, page, data };
}

/** Returns the body of a request. Slack shows `text`, in which it reads `<…>` as a link or a mention. */
export function formatBody(event: WebhookEvent, cluster: string, dashboardUrl: string): string {
  const { data, page, summary, time, type } = event;
  const url = new URL(`#/${page}`, dashboardUrl).href;
  const label = type === 'release.proposed' ? 'Review' : 'Details';
  const text = `${escapeForSlack(`[${cluster}] ${summary}`)} <${escapeForSlack(url)}|${label}>`;
  return JSON.stringify({ type, timestamp: time.toISOString(), data: { cluster, url, ...data }, text });
}

/** Also joins the lines, so that a reason cannot pass for a second message. */
function escapeForSlack(text: string): string {
  const line = text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ');
  return line.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function documentPage(key: string, show: 'release' | 'policy' | 'history'): string {
  return `config?${new URLSearchParams({ key, show }).toString()}`;
}

function nameAll(keys: readonly string[]): string {
  const named = keys.slice(0, maxNamedDocuments).map((key) => truncateUtf8(key, maxNameBytes));
  return named.join(', ') + (keys.length > named.length ? ` and ${keys.length - named.length} more` : '');
}

function nameOf(author: string | null): string {
  return author ?? 'someone';
}

function quoted(reason: string | null): string {
  return reason ? ` (“${reason}”)` : '';
}
