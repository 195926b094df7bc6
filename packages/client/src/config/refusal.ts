// Tells operators that an application refuses a document. A reader that cannot start leaves no other trace.

import {
  concatBytes,
  configKeys,
  type Refusal,
  readRefusal,
  refusalLifetimeMs,
  refusalSuffix,
  truncateUtf8,
} from '@conclave/formats';
import { limits, Permissions, type Revision } from '@conclave/protocol';
import { sleep, toDeadline } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import { KeySpace } from '../entries/key-space.ts';
import { encode } from '../exchange/exchange.ts';
import { list } from '../keys/list.ts';

const repeatMs = refusalLifetimeMs / 5;
/** A start that fails waits this long for its report. */
const timeoutMs = 2_000;

/** Keeps the record of one document current, for as long as this reader refuses it. */
export class RefusalReporter {
  /** Resolves once the first attempt at the latest report has ended. Never rejects. */
  attempted: Promise<void> = Promise.resolve();
  readonly #core: ClientCore;
  readonly #document: Uint8Array;
  readonly #closed: AbortSignal;
  #replaced = new AbortController();

  /** Takes the whole key of the document. */
  constructor(core: ClientCore, document: Uint8Array, closed: AbortSignal) {
    this.#core = core;
    this.#document = document;
    this.#closed = closed;
  }

  /** Takes why the version with that revision is refused, or `null` if it is not. */
  update(revision: Revision, reason: string | null): void {
    this.#replaced.abort();
    if (reason === null) return;
    this.#replaced = new AbortController();
    void this.#repeat({ revision, reason: truncateUtf8(reason, limits.maxReasonBytes) }, this.#replaced.signal);
  }

  async #repeat(refusal: Omit<Refusal, 'atMs'>, replaced: AbortSignal): Promise<void> {
    const { environment } = this.#core;
    while (!replaced.aborted && !this.#closed.aborted) {
      // The application has been told already, and the next round tries again.
      this.attempted = this.#report({ ...refusal, atMs: environment.clock.wallMs() }).catch(() => {});
      await this.attempted;
      await sleep(environment, repeatMs * (1 + environment.random.fraction()), replaced, this.#closed);
    }
  }

  async #report(refusal: Refusal): Promise<void> {
    const [core, text] = [this.#core, new TextEncoder()];
    const key = concatBytes([text.encode(configKeys.instances), this.#document, text.encode(refusalSuffix)]);
    const deadline = toDeadline(core.environment, { timeoutMs });
    // Asking first keeps refusals out of the audit log.
    const grants = new Permissions((await core.control('whoami', 'accessRequest', {}, { timeoutMs })).access.grants);
    if (!grants.allows('keys read', { key, end: null }) || !grants.allows('keys write', { key, end: null })) return;
    const [entry] = (await list(core, new KeySpace(), { key }, { timeoutMs })).entries;
    const stored = readRefusal(entry?.value);
    if (stored?.revision === refusal.revision && Math.abs(refusal.atMs - stored.atMs) < repeatMs) return;
    const operation = encode({
      type: 'txn',
      compares: [
        { target: 'mod', key: this.#document, relation: '=', operand: refusal.revision },
        { target: 'mod', key, relation: '=', operand: entry?.modRevision ?? 0 },
      ],
      then: [{ type: 'put', key, value: text.encode(JSON.stringify(refusal)), lease: null, returnPrevious: false }],
      else: [],
    });
    // A reader needs no session otherwise.
    await core.exchange.mutate(operation, { label: 'refusal', deadline });
  }
}
