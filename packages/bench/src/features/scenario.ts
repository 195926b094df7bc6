// The form in which the benchmark's cases are declared.
import type { StandardSchema } from '@conclave/client';
import type { Stage } from './stage.ts';

export type Interface = 'sdk' | 'cli' | 'http' | 'etcd' | 'dashboard';

/** Runs `work` a number of times in a row, by default once, and records its mean cost. */
export type Measure = (work: (index: number) => Promise<unknown>, times?: number) => Promise<void>;

/** One thing that a user does. */
export type Case = {
  /** Starts with the interface, which decides whose CPU time counts as the client's. */
  readonly name: `${Interface} ${string}`;
  /** How much more the case asks for at the large size. With 1, its cost must not depend on the size. */
  readonly work: 1 | 10;
} & (
  | {
      /** Is repeated until it has taken long enough to measure. */
      readonly run: (stage: Stage) => Promise<unknown>;
    }
  | {
      /** Sets up, calls `measure` once and cleans up. */
      readonly script: (stage: Stage, measure: Measure) => Promise<void>;
    }
);

/** Cases that share a cluster. Each must leave it about as it has found it. */
export interface Scenario {
  /** The usual size. A second cluster gets ten times that. */
  readonly size: number;
  /** What the size counts. */
  readonly unit: string;
  /** Enforces access rules. */
  readonly isEnforced?: boolean;
  readonly prepare?: (stage: Stage) => Promise<unknown>;
  readonly cases: readonly Case[];
}

const inFlight = 200;

/** Calls `work` with each number below `count`, a bounded number of them at a time. */
export async function times<T>(count: number, work: (index: number) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let start = 0; start < count; start += inFlight)
    results.push(...(await Promise.all(listOf(Math.min(inFlight, count - start), async (i) => work(start + i)))));
  return results;
}

export function listOf<T>(length: number, item: (index: number) => T): T[] {
  return Array.from({ length }, (_, index) => item(index));
}

export async function drain<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

/** A schema that accepts every document. */
export const anything: StandardSchema = {
  '~standard': { version: 1, vendor: 'bench', validate: (value) => ({ value }) },
};

/** A case that runs `conclave` with these arguments, which contain no spaces. */
export function command(line: string, work: Case['work']): Case {
  return { name: `cli ${line}`, work, run: async (stage) => stage.cli(...line.split(' ')) };
}

/** A case that opens a page of the dashboard, such as `keys?prefix=a`, and leaves it open for a few seconds. */
export function page(route: string, work: Case['work']): Case {
  return { name: `dashboard ${route}`, work, script: async (stage, measure) => stage.visit(route, measure) };
}
