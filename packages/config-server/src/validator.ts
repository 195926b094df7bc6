import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { FairQueue, type ReviewRequest } from '@conclave/member';
import { ProtocolError } from '@conclave/protocol';
import type { Problem, Validation } from './review.ts';
import { type Lane, memoryShortage, minReservationBytes, type ValidatorMemory } from './validator-memory.ts';
import type { Comparison } from './webhooks/change-summary.ts';

const validatorLimits = {
  /** Time for one validation. A value of 1 MiB takes about a second on a busy machine. */
  validationMs: 3_000,
  /** A client keeps its turn for this long, so that a write of many documents waits for a slow schema only once. */
  turnMs: 500,
  startupMs: 30_000,
  /** The process exits after this long without work. */
  idleMs: 60_000,
  /** One that has grown by more exits as soon as it has no work, because it counts toward the member's memory. */
  maxIdleGrowthBytes: 50_331_648,
  /** The heap's share of the member's memory budget, and its largest size. */
  heapShare: 0.125,
  maxHeapMib: 256,
  /** Memory that the process may use outside its heap. */
  otherMib: 48,
} as const;

/** In this repository, members also run from TypeScript. */
const isSource = import.meta.url.endsWith('.ts');

/** The child's bundle is kept in memory, because installing the next release replaces the file. */
const childProgram = isSource
  ? `import ${JSON.stringify(new URL('validator-child.ts', import.meta.url))};`
  : readFileSync(new URL('validator-child.js', import.meta.url));

export type Question = { readonly validation: Validation } | { readonly comparison: Comparison };
/** A message to the child. */
export interface Assignment {
  readonly question: Question;
  /** The resident memory that it may gain until it answers. */
  readonly reservedBytes: number;
}
/** A message from the child. A validation results in its problem, and a comparison in its summary. */
export interface Answer {
  readonly result: Problem | string | null;
  /** The resident memory that it has gained since its start. */
  readonly grownBytes: number;
}

type Asker = Pick<ReviewRequest, 'client' | 'isWanted'>;

interface Job extends Asker {
  readonly question: Question;
  readonly resolve: (result: Answer['result']) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Validates and compares documents in a child process, which starts on demand and is killed if it takes too much time
 * or memory. Clients take turns.
 *
 * A worker thread is not enough, because one that runs out of memory can abort the member (nodejs/node#47224).
 */
export class Validator {
  /** The member's pool of reviews bounds it, and each webhook waits for at most one job. */
  readonly #queue = new FairQueue<Job>();
  readonly #heapMib: number;
  readonly #memory: ValidatorMemory;
  readonly #lane: Lane;
  #child: ChildProcess | null = null;
  #isBusy = false;
  /** How long the child has worked in the current turn. */
  #spentMs = 0;
  #grownBytes = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(memoryBudgetBytes: number, memory: ValidatorMemory, lane: Lane = 'ordinary') {
    const { heapShare, maxHeapMib } = validatorLimits;
    this.#heapMib = Math.min(maxHeapMib, Math.floor((memoryBudgetBytes * heapShare) / 2 ** 20));
    this.#memory = memory;
    this.#lane = lane;
  }

  /** Implements `Validate`. */
  async validate(validation: Validation, asker: Asker): Promise<Problem | null> {
    return (await this.#ask({ validation }, asker)) as Problem | null;
  }

  /** Implements `Summarize`. All webhooks together count as one client. */
  async summarize(comparison: Comparison, signal: AbortSignal): Promise<string | null> {
    return (await this.#ask({ comparison }, { client: 'webhooks', isWanted: () => !signal.aborted })) as string | null;
  }

  async #ask(question: Question, { client, isWanted }: Asker): Promise<Answer['result']> {
    return new Promise((resolve, reject) => {
      this.#queue.add(client, { client, question, isWanted, resolve, reject });
      if (!this.#isBusy) void this.#work();
    });
  }

  async #work(): Promise<void> {
    this.#isBusy = true;
    clearTimeout(this.#idleTimer);
    for (let job = this.#queue.takeOne(); job !== null; job = this.#nextAfter(job)) {
      await this.#run(job).then(job.resolve, job.reject);
      // The review adds its next document meanwhile.
      await yieldToEventLoop();
    }
    this.#isBusy = false;
    if (this.#grownBytes > validatorLimits.maxIdleGrowthBytes) this.stop();
    else this.#idleTimer = setTimeout(() => this.stop(), validatorLimits.idleMs).unref();
  }

  #nextAfter({ client }: Job): Job | null {
    const waiting = this.#queue.removeSource(client);
    const next = this.#spentMs < validatorLimits.turnMs ? waiting.shift() : undefined;
    for (const job of waiting) this.#queue.add(client, job);
    if (next !== undefined) return next;
    this.#spentMs = 0;
    return this.#queue.takeOne();
  }

  async #run({ isWanted, question }: Job): Promise<Answer['result']> {
    const { otherMib, validationMs } = validatorLimits;
    if (!isWanted()) throw new ProtocolError('UNAVAILABLE', 'the request has ended');
    // A document must not fail for the memory that earlier jobs have left behind.
    if (this.#grownBytes > (this.#heapMib / 2 + otherMib) * 2 ** 20) this.stop();
    const child = this.#child?.connected === true ? this.#child : await this.#start();
    const wantedBytes = Math.max(0, (this.#heapMib + otherMib) * 2 ** 20 - this.#grownBytes);
    using reservation = this.#memory.reserve(wantedBytes, this.#lane);
    child.send({ question, reservedBytes: reservation.bytes } satisfies Assignment);
    const startMs = performance.now();
    const answer = await this.#nextAnswer(child, validationMs);
    this.#spentMs += performance.now() - startMs;
    if (typeof answer !== 'string') return answer.result;
    // The child aborts when its heap or its reservation is full. Any other end is not the schema's fault.
    if (answer !== 'timeout' && answer !== 'SIGABRT')
      throw new ProtocolError('UNAVAILABLE', `the validator stopped: ${answer}`);
    if (answer === 'SIGABRT' && reservation.bytes < wantedBytes) throw memoryShortage();
    const limit = answer === 'timeout' ? `${validationMs} ms` : `${this.#heapMib} MiB`;
    throw new ProtocolError('LIMIT_EXCEEDED', `checking the value against its schema takes more than ${limit}`);
  }

  async #start(): Promise<ChildProcess> {
    using _reservation = this.#memory.reserve(minReservationBytes, this.#lane);
    const child = spawnChild(this.#heapMib);
    this.#child = child;
    const started = await this.#nextAnswer(child, validatorLimits.startupMs);
    if (typeof started === 'string') throw new ProtocolError('UNAVAILABLE', `the validator did not start: ${started}`);
    return child;
  }

  /** Resolves with the child's message. If there is none, stops the child and resolves with the reason. */
  async #nextAnswer(child: ChildProcess, timeoutMs: number): Promise<Answer | string> {
    const answer = await new Promise<Answer | string>((resolve) => {
      const settle = (result: Answer | string): void => {
        clearTimeout(timer);
        child.off('message', settle).off('exit', onExit).off('error', onError);
        resolve(result);
      };
      const onExit = (code: number | null, signal: string | null): void => settle(signal ?? `exit code ${code}`);
      const onError = (error: Error): void => settle(error.message);
      // After a pause of this process, an answer may be waiting behind the timer.
      const timer = setTimeout(() => setImmediate(settle, 'timeout'), timeoutMs);
      child.on('message', settle).on('exit', onExit).on('error', onError);
    });
    if (typeof answer === 'string') this.stop();
    else this.#grownBytes = answer.grownBytes;
    return answer;
  }

  /** Ends the child process. The next validation starts another. */
  stop(): void {
    this.#child?.kill('SIGKILL');
    this.#child = null;
  }
}

function spawnChild(heapMib: number): ChildProcess {
  const [program, ...args] = [
    // V8 aborts when its heap is full, so each hostile write would leave a core dump. Node.js cannot set that limit.
    // If the container runs out of memory, Linux must kill this process and not the member.
    ...(existsSync('/bin/sh')
      ? ['/bin/sh', '-c', 'ulimit -c 0; echo 1000 >/proc/self/oom_score_adj; exec "$0" "$@"']
      : []),
    process.execPath,
    ...(isSource ? ['--conditions=conclave-source'] : []),
    `--max-old-space-size=${heapMib}`,
    // The young generation is not part of that limit. It takes three times this size.
    '--max-semi-space-size=4',
    '--disallow-code-generation-from-strings',
    '--input-type=module',
  ] as const;
  const child = spawn(program, args, {
    env: {},
    stdio: ['pipe', 'ignore', 'ignore', 'ipc'],
    serialization: 'advanced',
  });
  // An error between two validations, such as a broken pipe, shows as a child that is no longer connected.
  child.on('error', () => {});
  child.stdin?.on('error', () => {}).end(childProgram);
  child.unref();
  child.channel?.unref();
  return child;
}
