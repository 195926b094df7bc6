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

/** Memory is checked after this many sequences. */
const roundLength = 4_096;
/** A connection is reset after this many later ones have started. */
const maxConnections = 192;
/** How often a suspect is played, to confirm a failure or a leak. */
const repeats = 16;
/** A timer of the member can hold a closed connection for about this long. */
const closeMs = 1_500;
/** So many closed connections of one sequence may stay in memory. */
const maxCached = 2;
const closeTurns = 8;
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
    const numbers = options.numbers[Symbol.iterator]();
    while (findings.length === 0 && (await player.play(take(numbers, roundLength))) > 0) {
      findings.push(...(await findLeaks(player)));
      options.log?.(`${player.played} sequences`);
    }
  } catch (error) {
    if (!(error instanceof MemberFailure)) throw error;
    await using second = await start();
    findings.push(`${error.message}\n${await findCulprit(second, player.recent)}`);
  }
  return { played: player.played, served: player.served, findings };
}

function* take(numbers: Iterator<number>, count: number): Generator<number> {
  for (let i = 0; i < count; i++) {
    const next = numbers.next();
    if (next.done === true) return;
    yield next.value;
  }
}

async function findCulprit(player: Player, suspects: readonly number[]): Promise<string> {
  for (const number of suspects.toReversed()) {
    try {
      await player.play(Array.from({ length: repeats }, () => number));
      // Some faults show only when the garbage collector frees a connection.
      await player.listKept();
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
    const isHarmless = (kept: number[]): boolean => kept.filter((each) => each === number).length <= maxCached;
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

  /** The sequences whose connections may still be open. */
  get recent(): number[] {
    return [...this.#numbers.values()].slice(-maxConnections);
  }

  /** Starts one sequence in each turn, because libuv accepts no more connections than that. Returns their number. */
  async play(numbers: Iterable<number>): Promise<number> {
    const before = this.played;
    let running: Turns[] = [];
    const advance = async (): Promise<void> => {
      running = running.filter((turns) => turns.next().done !== true);
      await this.#member.turn();
    };
    for (const number of numbers) {
      running.push(this.#run(number));
      await advance();
    }
    while (running.length > 0) await advance();
    return this.played - before;
  }

  *#run(number: number): Turns {
    const { port, steps } = this.#draw(number);
    const index = this.played++;
    const address = [127, 1 + ((index >> 16) % 250), (index >> 8) & 255, index & 255].join('.');
    const connection = new Connection(this.#member.process[port], address);
    this.#numbers.set(address, number);
    if (this.#connections.push(connection) > maxConnections) this.#connections.shift()?.reset();
    for (const { run } of steps) yield* run(connection);
    if (connection.tcp.bytesRead > servedBytes) this.served++;
  }

  /** Closes all connections, and returns the sequence of each one that the member has closed but keeps in memory. */
  async listKept(): Promise<number[]> {
    for (const connection of this.#connections.splice(0)) connection.reset();
    for (let i = 0; i < closeTurns; i++) await this.#member.turn();
    return (await this.#member.listClosed()).map((address) => this.#numbers.get(address) ?? 0);
  }

  describe(number: number): string {
    const { port, sender, steps } = this.#draw(number);
    const target = port === 'port' ? 'client port' : 'peer port';
    const title = `--seed ${this.#seed} --sequence ${number}, as ${sender} on the ${target}:`;
    return [title, ...steps.map(({ name }) => name)].join('\n  ');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections) connection.reset();
    await this.#member[Symbol.asyncDispose]();
  }
}
