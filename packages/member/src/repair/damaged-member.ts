import type { MemberId } from '@conclave/core';
import { hashJoinSecret, joinSecretBytes } from '@conclave/protocol';
import type { Damage, RepairMarker, RepairStore, Roster } from '@conclave/storage';
import type { Environment, PeerConnection } from '../environment.ts';
import { verifyChain } from '../peers/endorsements.ts';
import { PeerRefusedError } from '../peers/refusal.ts';
import { decodeRepairAnswer, encodeRepairRequest, isSameHash, type RepairAnswer, rejoinProof } from './messages.ts';

export interface DamagedMemberSettings {
  readonly damage: Damage;
  /** The marker of a repair that an earlier process began, or `null`. */
  readonly marker: RepairMarker | null;
  /** The member and its cluster recognize each other by the keys in the roster, or else by the rejoin secret. */
  readonly credentials: { readonly roster: Roster } | { readonly rejoinSecret: Uint8Array };
  /** Two clusters may share a rejoin secret. */
  readonly isOwnCluster: (clusterId: string) => boolean;
  readonly peerUrl: string;
  readonly release: string;
  /** If false, the member only tells its peers about the damage. */
  readonly isEnabled: boolean;
}

export interface DamagedMemberEnvironment
  extends Pick<Environment, 'clock' | 'hash' | 'hmac' | 'joinKeys' | 'log' | 'verify'> {
  readonly store: RepairStore;
  readonly randomBytes: (length: number) => Uint8Array;
}

const unknownPeer = 'it has not recognized this peer: if that lasts a minute, run `conclave member replace`';

/**
 * Takes the place of a member that cannot use its data, and asks for that member's replacement
 * (docs/decisions/repair.md). It does not vote, acknowledge or serve.
 */
export class DamagedMember {
  readonly #settings: DamagedMemberSettings;
  readonly #environment: DamagedMemberEnvironment;
  /** The keys in the latest answer. The leader may be newer than the roster. */
  #learnedKeys: readonly (string | null)[] = [];
  /** The highest known cluster level. It never falls, or a removed member could ask for a plain join secret. */
  #level: number;
  #marker: RepairMarker | null;
  #obstacle: string | null = 'it is checking its disk';
  #loggedObstacle: string | null = null;
  #isRecognized = false;
  #stage: 'waiting' | 'begun' | 'withdrawn';
  #onAnswer: (answer: RepairAnswer) => void = () => {};

  constructor(settings: DamagedMemberSettings, environment: DamagedMemberEnvironment) {
    this.#settings = settings;
    this.#environment = environment;
    this.#level = 'roster' in settings.credentials ? (settings.credentials.roster.level ?? 1) : 1;
    this.#marker = settings.marker;
    this.#stage = settings.marker === null ? 'waiting' : 'begun';
  }

  /** Whether a peer has confirmed that this address belongs to a member. */
  get isRecognized(): boolean {
    return this.#isRecognized;
  }

  /**
   * Resolves when the directory holds the roster of a new member, which can then start and join. After a crash at any
   * point, the next process continues under the same new ID. Rejects if the disk fails.
   */
  async repair(): Promise<void> {
    const { log, store } = this.#environment;
    const marker = this.#marker ?? (await this.#giveUpId());
    if (!this.#isGranted(marker)) {
      const { clusterId, member, members } = await this.#waitFor('granted');
      const level = this.#level > 1 && { level: this.#level };
      await store.saveRoster({ clusterId, member, members, joinSecret: marker.joinSecret, ...level });
      log.warn({ successor: member }, 'the repair was granted: rejoining under a new ID');
    }
    await store.keepDamagedFiles(marker);
    await store.removeMarker();
  }

  /** Keeps the member's ID and files, so that `repair` never settles. Returns `false` if the repair has begun. */
  withdraw(): boolean {
    if (this.#stage === 'waiting') this.#stage = 'withdrawn';
    return this.#stage === 'withdrawn';
  }

  /** Nothing is written before the offer, so a repair that never starts leaves the directory as it was. */
  async #giveUpId(): Promise<RepairMarker> {
    const { clock, randomBytes, store } = this.#environment;
    await this.#waitFor('offered');
    const joinSecret = randomBytes(joinSecretBytes(this.#level));
    const marker = { ...this.#settings.damage, joinSecret, atMs: clock.wallMs() };
    await store.saveMarker(marker);
    this.#marker = marker;
    return marker;
  }

  #isGranted({ joinSecret }: RepairMarker): boolean {
    const { credentials } = this.#settings;
    return 'roster' in credentials && isSameHash(credentials.roster.joinSecret, joinSecret);
  }

  async #waitFor(outcome: RepairAnswer['outcome']): Promise<RepairAnswer> {
    for (;;) {
      this.#obstacle =
        (await this.#environment.store.findObstacle()) ??
        (this.#settings.isEnabled ? null : 'it runs with --no-repair: replace it, or restart it without that flag');
      const answer = await new Promise<RepairAnswer>((resolve) => (this.#onAnswer = resolve));
      // A grant is already committed, but an offer must not override this member's own reason to wait.
      const isAcceptable = outcome === 'granted' || (this.#obstacle === null && this.#stage !== 'withdrawn');
      if (answer.outcome === outcome && isAcceptable) {
        this.#stage = 'begun';
        return answer;
      }
      // A countdown is logged only once.
      const kind = answer.obstacle?.replaceAll(/\d+ s\b/g, '') ?? this.#loggedObstacle;
      if (kind === this.#loggedObstacle) continue;
      this.#loggedObstacle = kind;
      this.#environment.log.warn({ reason: answer.obstacle }, 'the repair is waiting');
    }
  }

  /** Returns the frame to send to a peer that has connected. It holds no secret, so the peer may be unknown. */
  request(connection: PeerConnection): Uint8Array {
    const { credentials, damage, peerUrl, release } = this.#settings;
    const { hmac } = this.#environment;
    // An unknown peer proves its key in its answer, and must not grant anything before that.
    const isKnown = !('roster' in credentials) || this.#knows(credentials.roster, connection);
    return encodeRepairRequest({
      ...damage,
      release,
      peerUrl,
      obstacle: this.#obstacle ?? (isKnown ? null : unknownPeer),
      joinSecretHash: this.#marker === null ? null : hashJoinSecret(this.#environment, this.#marker.joinSecret),
      proof: 'roster' in credentials ? null : rejoinProof(hmac, credentials.rejoinSecret, 'request', connection),
    });
  }

  /** Handles the answer to `request`. Throws `PeerRefusedError` or `PeerProtocolError`. */
  receive(frame: Uint8Array, connection: PeerConnection): void {
    const { credentials, isOwnCluster } = this.#settings;
    const answer = decodeRepairAnswer(frame);
    if ('roster' in credentials) this.#checkKey(credentials.roster, answer, connection);
    else if (
      !isSameHash(answer.proof, rejoinProof(this.#environment.hmac, credentials.rejoinSecret, 'answer', connection))
    )
      throw new PeerRefusedError('the peer has a missing or wrong rejoin secret');
    if (!isOwnCluster(answer.clusterId)) throw new PeerRefusedError('the peer belongs to another cluster');
    this.#isRecognized = true;
    this.#level = Math.max(this.#level, answer.level);
    this.#learnedKeys = answer.members.map(({ key }) => key);
    this.#onAnswer(answer);
  }

  #knows({ members }: Roster, { key }: PeerConnection): boolean {
    return members.some((member) => member.key === key) || this.#learnedKeys.includes(key);
  }

  #checkKey(roster: Roster, { endorsements, from }: RepairAnswer, connection: PeerConnection): void {
    if (this.#knows(roster, connection)) return;
    const keys = new Map(roster.members.map(({ id, key }) => [id, key]));
    const members = {
      keyOf: (id: MemberId) => keys.get(id) ?? null,
      isRemoved: (id: MemberId) => !keys.has(id) && id < Math.max(...keys.keys()),
    };
    const context = { settings: roster, verify: this.#environment.verify };
    const subject = { member: from, key: connection.key };
    if (!members.isRemoved(from) && verifyChain(context, endorsements, subject, members) !== null) return;
    throw new PeerRefusedError('the damaged member does not know the key of this peer. See `conclave member replace`');
  }
}
