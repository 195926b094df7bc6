// Searches for requests that cost a member more than it charges for them.
// See packages/harness/README.md#the-search-for-amplification.
import { parseApi } from '../fuzz/http.ts';
import { HistoryRandom } from '../history/testing/random.ts';
import { Attacker, sample } from './attacker.ts';
import { type CostResult, type Costs, probeCosts } from './cost-probe.ts';
import { GuardProbe } from './guard-probe.ts';
import { MeasuredMember, type MemberOptions } from './measured-member.ts';
import { listOperations, type Shape } from './operations.ts';
import { type Genes, mutate } from './shape.ts';
import { listConnections } from './wire.ts';

export interface SearchOptions extends MemberOptions {
  readonly seed: number;
  /** The search ends at the first of these limits. Without any, it probes each operation once. */
  readonly probes?: number | undefined;
  readonly seconds?: number | undefined;
  /** Selects operations by name. */
  readonly only?: RegExp | undefined;
  /** Replaces the random shapes, to repeat a finding. */
  readonly genes?: Genes | undefined;
  /** Receives a line for each probe and finding. */
  readonly log?: (line: string) => void;
}

/** `guard` is the number of bytes by which a shape has taken the state beyond a principal's share. */
export type Measure = keyof Costs | 'guard';

export interface SearchResult {
  probes: number;
  /** The first finding of each kind for each operation. */
  readonly findings: Map<string, string>;
  /** The worst shape of each operation, worst first. */
  readonly worst: Record<Measure, { readonly shape: Shape; readonly score: number }[]>;
  /** The operations for which the member has accepted no shape. */
  readonly refused: Set<string>;
}

/** Most combinations of fields are invalid, so a probe tries this many shapes locally, and so many at the member. */
const maxDraws = 300;
const maxTrials = 24;
const maxCandidates = 32;
/** The few operations that are whole connections have the most shapes, so they get this share of the new ones. */
const connectionShare = 0.4;
/** Many operations fit through the same hole, and each finding takes a new member. */
const maxGuardFindings = 2;
const measuresToPursue: readonly Measure[] = ['memory', 'memory', 'memory', 'memory', 'guard', 'cpu', 'step', 'output'];

export async function search(options: SearchOptions): Promise<SearchResult> {
  const { log = () => {}, only = /./, seconds, seed } = options;
  const deadlineMs = performance.now() + (seconds ?? Number.POSITIVE_INFINITY) * 1_000;
  const random = new HistoryRandom(seed);
  await using members = new Members(options);
  const first = await members.roomy();
  const api = parseApi(JSON.parse((await first.get('/v1/openapi.json')) ?? ''));
  const plain = listOperations(api, first.welcome);
  const operations = [...plain, ...listConnections(plain)].filter(({ name }) => only.test(name));
  if (operations.length === 0) throw new Error(`no operation matches ${only}`);
  const connections = operations.filter(({ transport }) => transport === 'connection');
  const probes = options.probes ?? (seconds === undefined ? operations.length : Number.POSITIVE_INFINITY);
  const worst: SearchResult['worst'] = { memory: [], guard: [], cpu: [], step: [], output: [] };
  const result = { probes: 0, findings: new Map(), worst, refused: new Set(operations.map(({ name }) => name)) };

  const tried = new Map<string, number>();
  for (; result.probes < probes && performance.now() < deadlineMs; result.probes++) {
    // Each probe has its own generator, so that the number of its trials does not change later probes.
    const draws = new HistoryRandom(random.integer(0, 2 ** 32 - 1));
    const unprobed = operations[result.probes];
    const parent = unprobed ? { operation: unprobed, genes: [] } : chooseParent(draws, worst);
    const probability = draws.pick([0.1, 0.3, 1]);
    const candidates = draws.chance(connectionShare) && connections.length > 0 ? connections : operations;
    const { isAccepted, shape } = await findShape(await members.roomy(), tried, () => ({
      operation: parent?.operation ?? draws.pick(candidates),
      genes: options.genes ?? mutate(draws, parent?.genes, probability),
    }));
    if (shape === null) continue;
    const { operation } = shape;
    if (isAccepted) result.refused.delete(operation.name);
    const run = async (): ReturnType<typeof probe> => probe(members, shape, result.findings, log);
    const scores = await run()
      .catch(async (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ECONNRESET') throw error;
        // Building a large shape can keep this process from using a new connection in time. A dead member fails again.
        log(`a member closed a connection, so probe ${result.probes + 1} starts again`);
        return run();
      })
      .catch((cause: unknown) => {
        throw new Error(`the probe of ${describeShape(shape)} failed\n${members.output}`, { cause });
      });
    for (const [measure, score] of Object.entries(scores) as [Measure, number][]) {
      const all = [...worst[measure], { shape, score }].toSorted((a, b) => b.score - a.score);
      worst[measure] = all.filter(
        (entry) => entry === all.find((other) => other.shape.operation === entry.shape.operation),
      );
    }
    const shown = Object.entries(scores).map(([measure, score]) => `${measure} ${Number(score.toPrecision(3))}`);
    log(`probe ${result.probes + 1}, ${operation.name}${isAccepted ? '' : ' (refused)'}: ${shown.join(', ')}`);
  }
  return result;
}

/** Returns one of the worst shapes, or `undefined` to start afresh. */
function chooseParent(random: HistoryRandom, worst: SearchResult['worst']): Shape | undefined {
  const ranking = worst[random.pick(measuresToPursue)];
  return random.chance(0.4) ? ranking[Math.floor(random.next() ** 2 * ranking.length * 0.25)]?.shape : undefined;
}

/** Returns a shape that the member accepts twice. Failing that, it returns a refused one, which can cost memory too. */
async function findShape(
  member: MeasuredMember,
  tried: Map<string, number>,
  draw: () => Shape,
): Promise<{ readonly shape: Shape | null; readonly isAccepted: boolean }> {
  await member.resetKeys();
  using attacker = new Attacker(member, 'root');
  let shape: Shape | null = null;
  for (let trial = 0; trial < maxTrials; trial++) {
    // Odd shapes are refused more often, so later trials settle for less.
    shape = drawRarest(tried, draw, maxCandidates >> trial) ?? shape;
    if (shape === null) continue;
    const isAccepted = (await attacker.repeat(shape, 2)) === 0;
    // Closing a connection has more ways to go wrong than serving it.
    if (isAccepted || shape.operation.transport === 'connection') return { shape, isAccepted };
  }
  return { shape, isAccepted: false };
}

/** Returns the valid candidate with the trait that was tried least often, and counts its traits as tried. */
function drawRarest(tried: Map<string, number>, draw: () => Shape, candidates: number): Shape | null {
  let best: { shape: Shape; traits: string[]; tries: number } | null = null;
  for (let draws = 0; draws < (best === null ? maxDraws : candidates); draws++) {
    const shape = draw();
    const { description, values } = sample(shape);
    const traits = [...values.traits];
    const tries = Math.min(...traits.map((trait) => tried.get(trait) ?? 0));
    if (description !== null && (best === null || tries < best.tries)) best = { shape, traits, tries };
  }
  for (const trait of best?.traits ?? []) tried.set(trait, (tried.get(trait) ?? 0) + 1);
  return best?.shape ?? null;
}

async function probe(
  members: Members,
  shape: Shape,
  findings: Map<string, string>,
  log: (line: string) => void,
): Promise<Record<Measure, number>> {
  const { name } = shape.operation;
  const replay = `\n  Repeat it with --only '^${name}$' --genes ${shape.genes.join(',')}`;
  const report = (kind: string, problem: string | null, cause = `\n  ${describeShape(shape)}${replay}`): void => {
    if (problem === null || findings.has(kind)) return;
    findings.set(kind, `${kind}: ${problem}${cause}`);
    log(`FOUND ${findings.get(kind)}`);
  };
  const measureCosts = async (): Promise<Costs> => {
    const kind = `memory, ${name}`;
    const suspect = await members.probeCosts(shape);
    if (suspect.problem === null || findings.has(kind)) return suspect.costs;
    // A new member with full caches rules out a growing cache, and what earlier shapes have left behind.
    await (await members.roomy()).fillCaches();
    const { costs, problem } = await members.probeCosts(shape);
    report(kind, problem);
    return costs;
  };
  const attackGuard = async (principal: 'holder' | 'reader'): Promise<number> => {
    // The request inside a connection's shape has probes of its own.
    if (shape.operation.transport === 'connection') return 0;
    const kind = `${principal} passes the guard`;
    if ([...findings.keys()].filter((found) => found.startsWith(kind)).length === maxGuardFindings) return 0;
    const guard = await members.guarded(principal);
    report('reader adds state', guard.problem, '');
    report(`${kind}, ${name}`, await guard.run(shape));
    return guard.excessBytes;
  };
  // A member renders its metrics only four times a second, so the three would often be idle if they took turns.
  const work = [measureCosts(), attackGuard('holder'), attackGuard('reader')] as const;
  await Promise.allSettled(work);
  const [costs, ...excesses] = await Promise.all(work);
  return { ...costs, guard: Math.max(...excesses) };
}

export function describeShape(shape: Shape): string {
  const { bytes, description, values } = sample(shape);
  const habits = values.usesSession ? `, ${JSON.stringify(values.habits)}` : '';
  return `${shape.operation.name}, ${bytes} bytes: ${description}${habits}`;
}

/** The members under test. Each is replaced once shapes have left too much behind. */
class Members implements AsyncDisposable {
  readonly #options: MemberOptions;
  #roomy: MeasuredMember | null = null;
  readonly #guarded = new Map<string, GuardProbe>();

  constructor(options: MemberOptions) {
    this.#options = options;
  }

  get output(): string {
    return [this.#roomy, ...this.#guarded.values()].map((each) => each?.output).join('\n\n');
  }

  async roomy(): Promise<MeasuredMember> {
    this.#roomy ??= await MeasuredMember.start(this.#options);
    return this.#roomy;
  }

  async probeCosts(shape: Shape): Promise<CostResult> {
    const member = await this.roomy();
    const result = await probeCosts(member, shape);
    if (result.isMemberFull || shape.operation.isAdministrative === true) {
      this.#roomy = null;
      await member[Symbol.asyncDispose]();
    }
    return result;
  }

  async guarded(principal: 'holder' | 'reader'): Promise<GuardProbe> {
    const current = this.#guarded.get(principal);
    if (current?.isSpent === false) return current;
    await current?.[Symbol.asyncDispose]();
    const next = await GuardProbe.start(this.#options, principal);
    this.#guarded.set(principal, next);
    return next;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#roomy, ...this.#guarded.values()].map(async (each) => each?.[Symbol.asyncDispose]()));
  }
}
