import type { LeaderDuty } from '@conclave/member';
import { connectInMemory } from '../memory-socket.ts';
import { Delivery, type DeliveryHost, type Webhook } from './delivery.ts';

/** Runs a delivery for each webhook while this member leads. No write and no other webhook ever waits for one. */
export class Notifier implements LeaderDuty {
  readonly #webhooks: readonly Webhook[];
  readonly #host: DeliveryHost;
  #term: AbortController | null = null;
  #deliveries: readonly Delivery[] = [];

  constructor(webhooks: readonly Webhook[], host: DeliveryHost) {
    this.#webhooks = webhooks;
    this.#host = host;
    // Prometheus sees no increase in a series that starts at 1.
    for (const { name } of webhooks) host.member.stats.meters.deliveriesTo(name);
  }

  /** The detail of the alarm `webhookFailing`, or `null`. */
  get problem(): string | null {
    const problems = this.#deliveries.flatMap(({ problem, webhook }) => (problem ? `${webhook.name}: ${problem}` : []));
    return problems.join('; ') || null;
  }

  wake(): void {
    for (const delivery of this.#deliveries) delivery.wake();
    if (this.#term !== null) return;
    this.#term = new AbortController();
    const { signal } = this.#term;
    this.#deliveries = this.#webhooks.map((webhook) => new Delivery(webhook, this.#host, signal));
    void this.#run(this.#deliveries);
  }

  stop(): void {
    this.#term?.abort();
    this.#term = null;
    this.#deliveries = [];
  }

  async #run(deliveries: readonly Delivery[]): Promise<void> {
    const { log, member } = this.#host;
    const report = (error: unknown): void => log.warn({ error: String(error) }, 'the notifier has failed');
    await using client = await connectInMemory({ ...this.#host, member: () => member }, report);
    await Promise.all(deliveries.map(async (delivery) => delivery.run(client)));
  }
}
