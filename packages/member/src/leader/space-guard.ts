import { type MemberId, reachedByQuorum, votersOf } from '@conclave/core';
import { FlowShare } from '@conclave/formats';
import { type Command, isEmergencyWrite, noConnection, savedBytesOf } from '@conclave/protocol';
import { asError, type MemberContext } from '../component.ts';
import { decodeKnown } from '../decode-known.ts';
import { chooseSuccessor } from '../replication/leader-transfers.ts';
import type { Replication } from '../replication/replication.ts';
import { bounds } from '../settings.ts';
import { growsState } from './growth.ts';
import { KeyShares } from './key-shares.ts';
import { MemoryGuard } from './memory-guard.ts';

/** Emergency writes may take a quarter of the leader's free space during one shortage, within these bounds. */
const minReserveBytes = 1_048_576;
const maxReserveBytes = 33_554_432;
/** Estimated disk space of an emergency write beyond its operation. */
const writeOverheadBytes = 1_024;

/** The alarm lasts this long after a client or an application was rejected for exceeding its share. */
const shareAlarmMs = 60_000;

const diskShortage = 'disk space is low: only reads, rollbacks and writes that free space are accepted';

/**
 * Rejects writes that would grow the state while the cluster is short of disk space or memory.
 *
 * A leader that is low on space transfers leadership, so one such member does not make the cluster read-only. But once
 * any voter is low on space, writes require a majority that is known to have space. A member stops when its disk fills
 * up, and losing the quorum would stop reads too. If no voter is known to be low, missing reports do not block writes.
 */
export class SpaceGuard {
  readonly memory: MemoryGuard;
  readonly #context: MemberContext;
  readonly #replication: Replication;
  /** Bytes that emergency writes have taken since space became short. `null` while there is space. */
  #reserve: FlowShare | null = null;
  #lastTransferMs = Number.NEGATIVE_INFINITY;
  readonly #keyShares: KeyShares;
  /** The space that a majority has above the low-space watermark, less what writes have taken since it was measured. */
  #roomBytes = Number.POSITIVE_INFINITY;
  /** The latest rejection for exceeding a share. */
  #shareRefusal: { readonly message: string; readonly atMs: number } | null = null;

  constructor(context: MemberContext, replication: Replication) {
    this.#context = context;
    this.#replication = replication;
    this.memory = new MemoryGuard(context, replication.reports, (message) => this.#recordRefusal(message));
    this.#keyShares = new KeyShares(context, 'disk');
    this.#update();
    replication.disk.onMeasured = () => {
      this.#update();
      if (replication.disk.isLow && this.#quorumHasSpace()) this.#transferLeadership();
    };
  }

  stop(): void {
    this.#replication.disk.onMeasured = null;
    this.memory.stop();
  }

  /** Why growing writes are rejected, or `null` if they are not. */
  get shortage(): string | null {
    return this.#reserve === null ? this.memory.shortage : diskShortage;
  }

  /** Whether the growing writes of all applications are rejected. */
  get isFull(): boolean {
    return this.#reserve !== null || this.memory.isFull;
  }

  /** Why a single client or application was rejected a moment ago, or `null`. */
  get recentRefusal(): string | null {
    const refusal = this.#shareRefusal;
    return refusal !== null && this.#context.clock.nowMs() - refusal.atMs < shareAlarmMs ? refusal.message : null;
  }

  #recordRefusal(message: string): string {
    this.#shareRefusal = { message, atMs: this.#context.clock.nowMs() };
    return message;
  }

  get headroomBytes(): number {
    return this.memory.headroomBytes;
  }

  /** Returns why the command must not be proposed, or `null`. Its operation is decoded only when space is short. */
  refusal(command: Command): string | null {
    if (!this.#fitsOnDisk(command)) return diskShortage;
    const refusal = this.#describeExcess(command) ?? this.memory.refusal(command);
    // Both the log and the state store get a copy.
    if (refusal === null) this.#roomBytes -= 2 * command.operation.length;
    return refusal;
  }

  #describeExcess({ emergency, operation }: Command): string | null {
    const decoded = this.#keyShares.isTight(this.#roomBytes) ? decodeKnown(operation) : null;
    if (decoded === null || isEmergencyWrite(emergency, decoded)) return null;
    const excess = this.#keyShares.findExcess(decoded, Math.max(0, this.#roomBytes));
    const problem = `disk space is getting low, and the ${excess} have used up their share`;
    return excess && this.#recordRefusal(`${problem}. Delete some, or give the members larger disks`);
  }

  #fitsOnDisk({ emergency, flow, operation }: Command): boolean {
    if (this.#reserve === null) return true;
    const decoded = decodeKnown(operation);
    if (decoded === null) return false;
    if (!growsState(decoded)) return true;
    // The SDK sends emergency writes without a session. Those with one have no flow, and share one account.
    const payer = flow ?? { client: '', connection: noConnection };
    const bytes = operation.length + savedBytesOf(decoded) + writeOverheadBytes;
    if (!isEmergencyWrite(emergency, decoded) || !this.#reserve.hasRoom(payer, bytes)) return false;
    this.#reserve.take(payer, bytes);
    return true;
  }

  #update(): void {
    const { disk, reports } = this.#replication;
    const { freeBytes, isLow } = disk;
    const { configuration } = this.#context.raft.status();
    this.#roomBytes = reachedByQuorum(
      configuration,
      (id) => reports.get(id)?.diskRoomBytes ?? Number.POSITIVE_INFINITY,
    );
    if (!isLow && this.#quorumHasSpace()) {
      this.#reserve = null;
      return;
    }
    if (this.#reserve !== null) return;
    this.#reserve = new FlowShare(Math.max(minReserveBytes, Math.min(maxReserveBytes, freeBytes / 4)));
    const voters = votersOf(configuration);
    const low = voters.filter((id) => this.#diskOf(id) === 'low');
    const unreachable = voters.filter((id) => this.#diskOf(id) === 'unknown');
    this.#context.log.error({ low, unreachable }, 'disks are low: rejecting writes that would grow the state');
  }

  #diskOf(member: MemberId): 'ok' | 'low' | 'unknown' {
    const report = this.#replication.reports.get(member);
    if (report === null) return 'unknown';
    return report.diskLow ? 'low' : 'ok';
  }

  #quorumHasSpace(): boolean {
    const { configuration } = this.#context.raft.status();
    if (!votersOf(configuration).some((id) => this.#diskOf(id) === 'low')) return true;
    return reachedByQuorum(configuration, (id) => (this.#diskOf(id) === 'ok' ? 1 : 0)) > 0;
  }

  #transferLeadership(): void {
    const { clock, log } = this.#context;
    if (clock.nowMs() - this.#lastTransferMs < bounds.lowDiskTransferIntervalMs) return;
    const to = chooseSuccessor(this.#context, (id) => this.#diskOf(id) === 'ok');
    if (to === null) return;
    this.#lastTransferMs = clock.nowMs();
    log.warn({ to }, 'the disk is low: transferring leadership to a member with free space');
    this.#replication.transfers.begin(to, 'diskLow').catch((error: unknown) => {
      log.warn({ reason: asError(error).message }, 'the disk is low, and the leadership transfer failed');
    });
  }
}
