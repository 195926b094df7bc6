// Searches for sequences of records, frames and endings that crash a member, or that it never forgets. Such faults are
// mostly in Node.js itself. See packages/harness/README.md#the-search-for-sequences.
import { setTimeout as delay } from 'node:timers/promises';
import { createAuthority, issueCertificate, type KeyedCertificate } from '@conclave/server/src/tls/certificates.ts';
import { HistoryRandom } from '../history/testing/random.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { Connection, type Turns } from './connection.ts';
import { drawSequence, type Sequence } from './sequence.ts';
import { MemberFailure, SteppedMember, type SteppedOptions } from './stepped-member.ts';

export interface SearchOptions extends Omit<SteppedOptions, 'hasClientCa'> {
  readonly seed: number;
  /** The numbers of the sequences to play. */
  readonly numbers: Iterable<number>;
  readonly log?: (line: string) => void;
}

export interface SearchResult {
  readonly played: number;
  /** The number of connections on which the member sent more than a TLS handshake or a refusal takes. */
  readonly served: number;
  readonly findings: readonly string[];
}

/** Sequences that run at the same time. */
const batchLength = 64;
/** Memory is checked after this many sequences. */
const roundLength = 2_048;
/** Finished connections that stay open, so that the member's timers run too. */
const maxLingering = 64;
/** How often a suspect is played, to confirm a failure or a leak. */
const repeats = 16;
/** A timer of the member can hold a closed connection for about this long. */
const closeMs = 1_500;
const servedBytes = 8_192;

/** Plays sequences until they run out, or one does harm. */
export async function search(options: SearchOptions): Promise<SearchResult> {
  const certificate = await issueCertificate(await createAuthority('stranger', 1), ['a.example', '127.0.0.1'], 1);
  const start = async (): Promise<Player> => {
    const hasClientCa = options.seed % 2 === 1;
    return new Player(await SteppedMember.start({ ...options, hasClientCa }), options.seed, hasClientCa, certificate);
  };
  await using player = await start();
  const findings: string[] = [];
  try {
    for (const batch of inBatches(options.numbers)) {
      await player.play(batch);
      if (player.played % roundLength !== 0) continue;
      findings.push(...(await findLeaks(player)));
      if (findings.length > 0) break;
      options.log?.(`${player.played} sequences`);
    }
    if (findings.length === 0) findings.push(...(await findLeaks(player)));
  } catch (error) {
    if (!(error instanceof MemberFailure)) throw error;
    await using second = await start();
    findings.push(`${error.message}\n${await findCulprit(second, player.recent)}`);
  }
  return { played: player.played, served: player.served, findings };
}

function* inBatches(numbers: Iterable<number>): Generator<number[]> {
  const batch: number[] = [];
  for (const number of numbers) if (batch.push(number) === batchLength) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}

async function findCulprit(player: Player, suspects: readonly number[]): Promise<string> {
  for (const number of suspects.toReversed()) {
    try {
      await player.play(Array.from({ length: repeats }, () => number));
      await player.closeAll();
    } catch (error) {
      if (!(error instanceof MemberFailure)) throw error;
      return `A new member fails from ${player.describe(number)}`;
    }
  }
  return `No single sequence from ${suspects[0]} to ${suspects.at(-1)} repeats this.`;
}

/** A cache may keep the last socket that it has seen, so a leak must grow when its sequence is repeated. */
async function findLeaks(player: Player): Promise<string[]> {
  for (const number of new Set(await keptAfter(player, closeMs, (kept) => kept.length === 0))) {
    await player.play(Array.from({ length: repeats }, () => number));
    const isHarmless = (kept: number[]): boolean => kept.filter((each) => each === number).length <= repeats / 4;
    if (!isHarmless(await keptAfter(player, waitTimeoutMs, isHarmless)))
      return [`the member never frees the connection of ${player.describe(number)}`];
  }
  return [];
}

async function keptAfter(player: Player, timeoutMs: number, isDone: (kept: number[]) => boolean): Promise<number[]> {
  for (const endMs = performance.now() + timeoutMs; ; await delay(300)) {
    const kept = await player.listKept();
    if (isDone(kept) || performance.now() > endMs) return kept;
  }
}

class Player implements AsyncDisposable {
  played = 0;
  served = 0;
  /** The sequences whose connections may still be open. */
  recent: readonly number[] = [];
  readonly #member: SteppedMember;
  readonly #seed: number;
  readonly #draw: (number: number) => Sequence;
  /** The sequence of each client address. With one address, the member would delay connections. */
  readonly #numbers = new Map<string, number>();
  readonly #connections: Connection[] = [];

  constructor(member: SteppedMember, seed: number, hasClientCa: boolean, certificate: KeyedCertificate) {
    this.#member = member;
    this.#seed = seed;
    const credentials = { certificate, hasClientCa, tokenOf: member.process.tokenOf.bind(member.process) };
    const base = new HistoryRandom(seed).integer(0, 2 ** 32 - 1);
    this.#draw = (number) => drawSequence(new HistoryRandom(base + number), credentials);
  }

  async play(numbers: readonly number[]): Promise<void> {
    this.recent = [...this.recent, ...numbers].slice(-maxLingering - batchLength);
    for (let running = numbers.map((number) => this.#run(number)); running.length > 0; ) {
      running = running.filter((turns) => turns.next().done !== true);
      await this.#member.turn();
    }
    for (const connection of this.#connections.splice(0, this.#connections.length - maxLingering)) connection.reset();
  }

  *#run(number: number): Turns {
    const { port, steps } = this.#draw(number);
    const index = this.played++;
    const address = [127, 1 + ((index >> 16) % 250), (index >> 8) & 255, index & 255].join('.');
    const connection = new Connection(this.#member.process[port], address);
    this.#numbers.set(address, number);
    this.#connections.push(connection);
    for (const { run } of steps) yield* run(connection);
    if (connection.tcp.bytesRead > servedBytes) this.served++;
  }

  async closeAll(): Promise<void> {
    for (const connection of this.#connections.splice(0)) connection.reset();
    for (let i = 0; i < 8; i++) await this.#member.turn();
  }

  /** Closes all connections, and returns the sequence of each one that the member has closed but keeps in memory. */
  async listKept(): Promise<number[]> {
    await this.closeAll();
    return (await this.#member.listClosed()).map((address) => this.#numbers.get(address) ?? 0);
  }

  describe(number: number): string {
    const { port, sender, steps } = this.#draw(number);
    const title = `--seed ${this.#seed} --sequence ${number}, as ${sender} on the ${port === 'port' ? 'client' : 'peer'} port:`;
    return [title, ...steps.map(({ name }) => name)].join('\n  ');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections) connection.reset();
    await this.#member[Symbol.asyncDispose]();
  }
}
