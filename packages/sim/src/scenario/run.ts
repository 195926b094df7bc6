import { CommandLine } from './command-line.ts';
import { commands } from './commands.ts';
import { type Part, parseScript, renderScript, type Step } from './script.ts';
import { type Line, World } from './world.ts';

/** How much a command prints. `brief` omits messages and writes, and `quiet` prints only fatal errors. */
type Detail = 'full' | 'brief' | 'quiet';

export interface ScenarioResult {
  /** The script with this run's output in place of the expected output. */
  readonly text: string;
  /** A readable report for each step whose output differs from the expected output. */
  readonly differences: readonly string[];
}

/** Runs a scenario. Throws on an invalid command. */
export function runScenario(text: string): ScenarioResult {
  const world = new World();
  const outputs = new Map<Part, string>();
  const differences: string[] = [];
  const parts = parseScript(text);
  for (const part of parts) {
    if (part.kind === 'comment') continue;
    const output = runStep(world, part);
    outputs.set(part, output);
    if (output !== part.expected) differences.push(formatDifference(part, output));
  }
  return { text: renderScript(parts, (step) => outputs.get(step) ?? ''), differences };
}

function runStep(world: World, { commands: lines, line }: Step): string {
  const printed: string[] = [];
  for (const [i, text] of lines.entries()) {
    try {
      printed.push(...runCommand(world, text));
    } catch (error) {
      throw new Error(`line ${line + i}: ${text}`, { cause: error });
    }
  }
  return printed.length === 0 ? 'ok' : printed.join('\n');
}

function runCommand(world: World, text: string): string[] {
  const line = new CommandLine(text);
  const command = commands[line.name];
  if (command === undefined) throw new Error(`unknown command ${line.name}`);
  const detail: Detail = line.flag('quiet') ? 'quiet' : line.flag('brief') ? 'brief' : 'full';
  command(world, line);
  line.end();
  return world
    .takeLines()
    .filter((printed) => isShown(printed, detail))
    .map((printed) => printed.text);
}

function isShown({ kind }: Line, detail: Detail): boolean {
  if (detail === 'quiet') return kind === 'stop';
  return detail === 'full' || kind === 'event' || kind === 'stop';
}

function formatDifference({ commands: lines, expected, line }: Step, output: string): string {
  const indent = (text: string): string => text.replaceAll(/^/gm, '    ');
  return `line ${line}: ${lines.join('; ')}\n  expected:\n${indent(expected ?? '(none)')}\n  actual:\n${indent(output)}`;
}
