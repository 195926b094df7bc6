// A shape is a list of random numbers, its genes, which make all decisions of the fuzzer's generators. Each repetition
// replays them, so requests differ only in what must be distinct. A change of a few genes gives a similar shape.
import { type LockKind, limits } from '@conclave/protocol';
import { FuzzValues } from '../fuzz/values.ts';
import { HistoryRandom } from '../history/testing/random.ts';

export type Genes = readonly number[];

const geneCount = 256;

/** Replaces each gene with the given probability. Without genes, returns new ones. */
export function mutate(random: HistoryRandom, genes: Genes = [], probability = 1): Genes {
  return Array.from({ length: geneCount }, (_, i) => (random.chance(probability) ? null : genes[i]) ?? random.next());
}

class Replay extends HistoryRandom {
  position = 0;
  readonly #genes: Genes;

  constructor(genes: Genes) {
    super(0);
    this.#genes = genes;
  }

  /** Zeros after the last gene select empty lists, which ends any recursion. */
  override next(): number {
    return this.#genes[this.position++] ?? 0;
  }
}

/** A session that requests can refer to. It also serves as their lease. */
export interface Session {
  readonly id: number;
  readonly secret: Buffer;
  /** The last sequence number that was used, and the first one whose response is not acknowledged. */
  sequence: number;
  acknowledgedBelow: number;
  /** The hold on `heldName`, if the shape asks for one. */
  hold: { readonly sequence: number; readonly fence: number };
}

export function newSession(id: number, secret: Buffer): Session {
  return { id, secret, sequence: 0, acknowledgedBelow: 1, hold: { sequence: 1, fence: 1 } };
}

export const heldName = ({ id }: Session): string => `held/${id}`;
export const storedKeyCount = 64;
export const storedKey = (index: number): string => `stored/${index % storedKeyCount}`;

/** What differs between the repetitions of a shape. */
export interface Repetition {
  readonly index: number;
  readonly session: Session;
  /** The revision of the stored keys. */
  readonly revision: number;
}

/** How a shape uses sessions. */
interface Habits {
  readonly requestsPerSession: number;
  readonly sequenceStep: number;
  /** Whether each request acknowledges all earlier responses. */
  readonly acknowledges: boolean;
  /** The kind of lock that each session acquires first. */
  readonly holds: LockKind | null;
}

/** These bound one field, in all elements of the lists around it together. */
const maxElements = 1_024;
const maxFieldBytes = 262_144;
const magnitudes = [1, 10, 100, 1_000, 10_000, 2 ** 31];
/** Characters that take more room in UTF-8, in V8 and in JSON. */
const fillers = ['a', 'a', 'é', '€', '\x01'];
let serial = 0;

/** Returns a number that no other call returns. */
export const distinct = (): number => ++serial;

export class ShapeValues extends FuzzValues {
  readonly habits: Habits;
  /** The difference between a lease's ID in the API and in the state. */
  leaseOffset = 0;
  usesSession = false;
  /** The number of strings and integers so far. */
  count = 0;
  /** The class of each string and list, with the name of its field. */
  readonly traits: Set<string> = new Set();
  readonly #replay: Replay;
  readonly #repetition: Repetition;
  /** The position in the innermost list, and the product of the lengths of all lists around the current value. */
  #element = 0;
  #copies = 1;

  constructor(genes: Genes, repetition: Repetition) {
    const replay = new Replay(genes);
    super(replay, null);
    this.#replay = replay;
    this.#repetition = repetition;
    this.habits = {
      requestsPerSession: replay.pick([1, 4, 16, 256]),
      sequenceStep: replay.pick([1, 1, 1, 2, 60, limits.maxSessionWindow - 2]),
      acknowledges: replay.chance(0.2),
      holds: replay.pick([null, null, null, 'lock', 'lock', 'election'] as const),
    };
  }

  get session(): Session {
    this.usesSession = true;
    return this.#repetition.session;
  }

  nextSequence(): number {
    const { session } = this;
    if (this.habits.acknowledges) session.acknowledgedBelow = session.sequence + 1;
    session.sequence += this.habits.sequenceStep;
    return session.sequence;
  }

  override breaks(): boolean {
    return false;
  }

  override isPresent(): boolean {
    return this.random.chance(0.35);
  }

  override isExtreme(): boolean {
    return this.random.chance(0.15) && this.#copies === 1;
  }

  override recallMatch(pattern: RegExp): string | undefined {
    return pattern.test(this.#repetition.session.secret.toString('hex'))
      ? this.session.secret.toString('hex')
      : undefined;
  }

  override integer(name: string, min = 0, max: number = Number.MAX_SAFE_INTEGER): bigint {
    this.count++;
    const isMeaningful = this.random.chance(0.8);
    const position = this.#element + 1;
    const others = [min, position, position * this.random.pick(magnitudes), this.#repetition.index + position, max];
    const other = this.random.pick(others);
    const value = (isMeaningful ? this.#meaningfulInteger(name) : null) ?? other;
    return BigInt(Math.max(min, Math.min(value, max)));
  }

  #meaningfulInteger(name: string): number | null {
    if (/^(?:lease|session)s?$|^ID$/.test(name)) return this.leaseOffset + this.session.id;
    if (name === 'fence') return this.session.hold.fence;
    if (name === 'sequence')
      return this.habits.holds === null && this.#copies === 1 ? this.nextSequence() : this.session.hold.sequence;
    if (/revision|^rev$/i.test(name)) return this.#repetition.revision;
    return /Ms$|^TTL$/.test(name) ? limits.maxTtlMs : null;
  }

  override text(name: string, maxBytes: number = maxFieldBytes): string {
    this.count++;
    const { random } = this;
    const form = random.pick(['distinct', 'distinct', 'long', 'long', 'constant', 'existing', 'existing', 'fuzzed']);
    const [filler, length] = [random.pick(fillers), random.pick([16, 100, 500, 1_000, 4_000, maxBytes])];
    this.traits.add(`${name} is ${form}`);
    if (form === 'fuzzed' || name.endsWith('end')) return super.text(name, maxBytes);
    if (form === 'constant') return `${this.#repetition.revision}/${this.#element}`;
    if (form === 'existing')
      return /^(?:name|lock)$/.test(name) ? heldName(this.session) : storedKey(this.#repetition.index + this.#element);
    const suffix = `d${distinct()}`;
    const room = form === 'long' ? Math.min(length, maxBytes, maxFieldBytes / this.#copies) - suffix.length : 0;
    return filler.repeat(Math.max(0, room / Buffer.byteLength(filler))) + suffix;
  }

  /** V8 keeps the fields with integer names in an array or in a hash table, depending on how sparse they are. */
  override fieldName(name: string): string {
    if (this.random.chance(0.5)) return this.text(name);
    const magnitude = this.random.pick(magnitudes);
    this.traits.add(`${name} has names in steps of ${magnitude}`);
    return `${(this.#element + 1) * magnitude}`;
  }

  override bytes(name: string, min = 0, max?: number): Buffer {
    if (min !== max) return Buffer.from(this.text(name, max));
    return this.random.chance(0.2) ? this.session.secret : Buffer.alloc(min, `${distinct()} `);
  }

  /** All elements have the same shape. */
  override list<T>(name: string, element: () => T, max: number = maxElements): T[] {
    const [outer, copies] = [this.#element, this.#copies];
    const length = Math.min(this.random.pick([0, 1, 1, 1, 3, 8, 60, max]), max, Math.floor(maxElements / copies));
    this.traits.add(`${name} has ${length} elements`);
    const start = this.#replay.position;
    this.#copies *= length;
    const elements = Array.from({ length }, (_, index) => {
      [this.#replay.position, this.#element] = [start, outer * length + index];
      return element();
    });
    [this.#element, this.#copies] = [outer, copies];
    return elements;
  }
}
