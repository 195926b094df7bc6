import {
  type BackupRead,
  type ClientMessage,
  encodeStatsResult,
  ProtocolError,
  type StatsRequest,
  type StatsResult,
  type TransferLeader,
  wireLimits,
} from '@conclave/protocol';
import type { RequestWindow } from '../admission/request-window.ts';
import type { ClientServices } from '../client/client-services.ts';
import { asError } from '../defect.ts';
import { bounds } from '../settings.ts';
import { TransferError } from '../transfer-refusal.ts';
import type { Outbox } from './outbox.ts';
import type { ScheduledRequest } from './request-scheduler.ts';
import type { Replies } from './responder.ts';

export type ClusterRequest = Extract<
  ClientMessage,
  { type: 'statusRequest' | 'transferLeader' | 'backupRead' | 'statsSubscribe' | 'statsRequest' }
>;

/** What a client asks about members, and not about the state that they replicate. */
export class ClusterRequests {
  readonly #services: ClientServices;
  readonly #outbox: Outbox;
  readonly #replies: Replies;
  readonly #window: RequestWindow;

  constructor(services: ClientServices, outbox: Outbox, replies: Replies, window: RequestWindow) {
    this.#services = services;
    this.#outbox = outbox;
    this.#replies = replies;
    this.#window = window;
  }

  take(message: ClusterRequest, bytes: number): void {
    switch (message.type) {
      case 'statusRequest':
        return this.#schedule(message.id, bytes, bounds.smallAnswerBytes, (answered) => {
          answered();
          this.#outbox.add({ type: 'status', id: message.id, status: this.#services.status() });
        });
      case 'transferLeader':
        return this.#transferLeader(message, bytes);
      case 'backupRead':
        return this.#readBackup(message, bytes);
      case 'statsSubscribe':
        return this.#services.stats.follow(this.#outbox, message.on);
      case 'statsRequest':
        return this.#ask(message, bytes);
    }
  }

  /** The connection is gone. */
  close(): void {
    this.#services.backups.gone(this);
    this.#services.stats.follow(this.#outbox, false);
  }

  /**
   * Answers when this member has time and the client has room. `answer` gets the function to call when it has answered.
   */
  #schedule(id: number, bytes: number, answerBytes: number, answer: (answered: () => void) => void): void {
    const answered = this.#window.enter(bytes);
    const { clock, scheduler } = this.#services;
    const request: ScheduledRequest = {
      outbox: this.#outbox,
      deadlineMs: clock.nowMs() + bounds.defaultDeadlineMs,
      run: () => {
        if (!this.#outbox.hasRoom(answerBytes)) return 'blocked';
        answer(answered);
        return 'done';
      },
      refuse: (error) => {
        answered();
        this.#replies.refuse(id, error);
      },
      stillWaits: () => {},
    };
    scheduler.submit(request, 'small');
  }

  #transferLeader({ id, to }: TransferLeader, bytes: number): void {
    const leave = this.#window.enter(bytes);
    this.#services
      .transferLeader(to)
      .then(
        (leaderId) => this.#outbox.add({ type: 'transferred', id, leaderId }),
        (error: unknown) => this.#replies.refuse(id, transferFailure(error)),
      )
      .finally(leave)
      .catch((error: unknown) => this.#services.failed(asError(error)));
  }

  #readBackup({ chunk, id }: BackupRead, bytes: number): void {
    this.#schedule(id, bytes, wireLimits.maxBackupChunkBytes, (answered) => {
      this.#services.backups
        .read(this, chunk)
        .then(
          (read) => this.#outbox.add({ type: 'backupChunk', id, bytes: read }),
          (error: unknown) => this.#replies.refuse(id, error),
        )
        .finally(answered)
        .catch((error: unknown) => this.#services.failed(asError(error)));
    });
  }

  #ask({ id, query }: StatsRequest, bytes: number): void {
    const reply = (answer: StatsResult): void =>
      this.#outbox.add({ type: 'statsResponse', id, result: encodeStatsResult(answer) });
    this.#schedule(id, bytes, bounds.smallAnswerBytes, (answered) => {
      this.#services.stats
        .ask(query)
        .then(reply, (error: unknown) => this.#replies.refuse(id, error))
        .finally(answered)
        .catch((error: unknown) => this.#services.failed(asError(error)));
    });
  }
}

/** Leadership stays where it was. */
function transferFailure(error: unknown): ProtocolError {
  const isWrong = error instanceof TransferError && error.reason === 'invalid-target';
  return new ProtocolError(isWrong ? 'INVALID_ARGUMENT' : 'UNAVAILABLE', asError(error).message);
}
