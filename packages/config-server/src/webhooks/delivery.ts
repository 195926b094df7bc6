import type { Client, Revision } from '@conclave/client';
import { type Environment, sleep, unwrap } from '@conclave/client/internal';
import type { Logger, Member } from '@conclave/member';
import { nextAlarmStep } from './alarms.ts';
import { type Backlog, isExpired, readBacklog, type Subscription } from './backlog.ts';
import { type Summarize, withChanges } from './change-summary.ts';
import { type Cursor, cursorKey, readCursor } from './cursor.ts';
import { formatBody, refusalGap, type WebhookEvent } from './events.ts';

export interface Webhook extends Subscription {
  readonly name: string;
  /** Makes one request. Rejects if there is no response in time. Errors must not reveal the URL. */
  readonly post: (message: Message, signal: AbortSignal) => Promise<Reply>;
}

export interface Message {
  /** Unique to the event, and the same in every attempt. */
  readonly id: string;
  readonly body: string;
}

export interface Reply {
  readonly status: number;
  /** Why the status is not a success, or `null` if it is. */
  readonly problem: string | null;
  /** The pause that the receiver asks for, or 0. */
  readonly retryAfterMs: number;
}

export interface DeliveryHost extends Pick<Environment, 'clock' | 'timers' | 'random'> {
  readonly log: Logger;
  readonly member: Pick<Member, 'changedKeys' | 'connectClient' | 'isOutOfSpace' | 'status'> & {
    readonly stats: Pick<Member['stats'], 'incidents' | 'meters'>;
  };
  readonly summarize: Summarize;
  readonly clusterName: string;
  readonly dashboardUrl: string;
  /** The member's revision when it started. A new webhook receives the events after it. */
  readonly startRevision: Revision;
}

/** Slack accepts one message per second. */
const minPauseMs = 1_000;
const maxPauseMs = 300_000;
/** Statuses that can mean that the receiver will never accept this body. */
const refusals: ReadonlySet<number> = new Set([400, 413]);

const emptyBacklog: Backlog = { pending: [], end: null };

/** Sends events to one webhook, one at a time and at least once, for the duration of one leader's term. */
export class Delivery {
  readonly webhook: Webhook;
  /** Why the latest attempt failed, or `null`. */
  problem: string | null = null;
  readonly #host: DeliveryHost;
  readonly #signal: AbortSignal;
  #cursor: Cursor | null = null;
  #backlog = emptyBacklog;
  /** Whether there may be events that are not in the backlog. */
  #isWoken = true;
  #retryAfterMs = 0;

  constructor(webhook: Webhook, host: DeliveryHost, signal: AbortSignal) {
    this.webhook = webhook;
    this.#host = host;
    this.#signal = signal;
  }

  wake(): void {
    this.#isWoken = true;
  }

  /** Resolves when the signal aborts. Never rejects. */
  async run(client: Client): Promise<void> {
    let pauseMs = minPauseMs;
    while (!this.#signal.aborted) {
      this.#retryAfterMs = 0;
      try {
        await this.#step(client);
        this.problem = null;
        pauseMs = minPauseMs;
      } catch (error) {
        if (this.#signal.aborted) return;
        this.problem = (error as Error).message;
        pauseMs = Math.min(maxPauseMs, Math.max(2 * pauseMs, this.#retryAfterMs));
        this.#count('failed');
        this.#warn(error, 'cannot deliver to a webhook, and will try again');
      }
      await sleep(unwrap(client).environment, pauseMs, this.#signal);
    }
  }

  /** Delivers the next event, if there is one. Alarms go first, so that a flood of releases cannot delay them. */
  async #step(client: Client): Promise<void> {
    const { clock, member, summarize } = this.#host;
    let cursor = this.#cursor ?? (await this.#resume(client));
    const alarm = nextAlarmStep(member.stats.incidents.list(0), cursor, clock.wallMs());
    if (alarm !== null) {
      const isWanted = alarm.event !== null && this.#wantsAlarm(alarm.event);
      if (isWanted) await this.#deliver(alarm.event);
      cursor = await this.#save(client, { ...cursor, ...alarm.progress });
      if (isWanted) return;
    }
    if (!(await this.#fillBacklog(client, cursor))) return;
    const { end, pending } = this.#backlog;
    const [next] = pending;
    if (next !== undefined)
      await this.#deliver(await withChanges(client, next.event, this.webhook.prefix, summarize, this.#signal));
    pending.shift();
    const position = (pending.length === 0 ? end : null) ?? next?.position ?? cursor.position;
    await this.#save(client, { ...cursor, position });
  }

  #wantsAlarm({ type }: WebhookEvent): boolean {
    return this.webhook.events.some((wanted) =>
      type === 'webhook.gap' ? wanted.startsWith('alarm') : wanted === type,
    );
  }

  /** Stores the cursor at once. Otherwise a new webhook whose receiver is down would start anew after a restart. */
  async #resume(client: Client): Promise<Cursor> {
    const { clock, member, startRevision } = this.#host;
    const present = { startRevision, incidents: member.stats.incidents.list(0), nowMs: clock.wallMs() };
    const cursor = await readCursor(client, this.webhook.name, present, { signal: this.#signal });
    return this.#save(client, cursor);
  }

  /** Returns whether the cursor can advance. */
  async #fillBacklog(client: Client, { position }: Cursor): Promise<boolean> {
    const nowMs = this.#host.clock.wallMs();
    const [next] = this.#backlog.pending;
    if (next !== undefined && !isExpired(next.event.time, nowMs)) return true;
    if (next === undefined && this.#backlog.end !== null && !this.#isWoken) return false;
    // If the read fails, the next step repeats it.
    this.#backlog = emptyBacklog;
    this.#isWoken = false;
    const source = { client, member: this.#host.member };
    this.#backlog = await readBacklog(source, this.webhook, position, nowMs, { signal: this.#signal });
    return true;
  }

  /**
   * A refused event is dropped only once the receiver has accepted a gap in its place. Many receivers also answer a bad
   * signature with status 400, and they must not lose every event.
   */
  async #deliver(event: WebhookEvent): Promise<void> {
    let reply = await this.#post(event);
    const isRefused = refusals.has(reply.status) && event.type !== 'webhook.gap';
    if (isRefused) reply = await this.#post(refusalGap(event, reply.status));
    this.#retryAfterMs = reply.retryAfterMs;
    if (reply.problem !== null) throw new Error(reply.problem);
    const isGap = isRefused || event.type === 'webhook.gap';
    if (isGap) this.#host.log.warn({ webhook: this.webhook.name }, 'dropped events of a webhook, and sent it a gap');
    this.#count(isGap ? 'dropped' : 'delivered');
  }

  async #post(event: WebhookEvent): Promise<Reply> {
    const { clusterName, dashboardUrl, member } = this.#host;
    const id = [member.status.clusterId, this.webhook.name, event.type, event.identity].join(' ');
    return this.webhook.post({ id, body: formatBody(event, clusterName, dashboardUrl) }, this.#signal);
  }

  /** Continues from memory if the write fails, because an alarm about full disks must get out too. */
  async #save(client: Client, cursor: Cursor): Promise<Cursor> {
    this.#cursor = cursor;
    if (this.#host.member.isOutOfSpace) return cursor;
    try {
      await client.put(cursorKey(this.webhook.name), JSON.stringify(cursor), { signal: this.#signal });
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#warn(error, 'cannot save the cursor of a webhook, so the next leader will repeat events');
    }
    return cursor;
  }

  #count(result: 'delivered' | 'failed' | 'dropped'): void {
    this.#host.member.stats.meters.deliveriesTo(this.webhook.name)[result]++;
  }

  #warn(error: unknown, message: string): void {
    this.#host.log.warn({ webhook: this.webhook.name, reason: (error as Error).message }, message);
  }
}
