// Parses the table of faults in packages/storage/testing/torture/README.md, in which each row names its test.

export type Outcome = 'passed' | 'FAILED' | 'not run' | `skipped: ${string}`;

export interface Fault {
  readonly fault: string;
  readonly result: string;
  /** The title as written in the source. Placeholders make it match several tests. */
  readonly test: string;
}

export function parseFaults(document: string): Fault[] {
  return [...document.matchAll(/^\| (?<fault>.*?) \| (?<result>.*) \| \*(?<test>.+)\* \|$/gm)].map(({ groups }) => ({
    fault: groups?.['fault'] ?? '',
    result: groups?.['result'] ?? '',
    test: groups?.['test'] ?? '',
  }));
}

/** Returns the worst outcome among the matching tests. */
export function outcomeOf({ test }: Fault, outcomes: ReadonlyMap<string, Outcome>): Outcome {
  const literal = test.split(/\$\{[^}]*\}/).map((part) => part.replaceAll(/[.*+?^$()[\]{}|\\]/g, String.raw`\$&`));
  const pattern = new RegExp(`^${literal.join('.*')}$`);
  const matching = [...outcomes].flatMap(([name, outcome]) => (pattern.test(name) ? [outcome] : []));
  const worst = matching.find((outcome) => outcome === 'FAILED') ?? matching.find((outcome) => outcome !== 'passed');
  return worst ?? matching[0] ?? 'not run';
}
