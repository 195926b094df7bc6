/** Separates a step's commands from its expected output. */
const separator = '----';

/** A group of commands, one per line, and their expected output. */
export interface Step {
  readonly kind: 'step';
  /** The step's first line in the file, counted from 1. */
  readonly line: number;
  /** The comment lines directly above the commands. */
  readonly comments: readonly string[];
  readonly commands: readonly string[];
  /** `null` for a new step that has no expected output yet. */
  readonly expected: string | null;
}

interface Comment {
  readonly kind: 'comment';
  readonly comments: readonly string[];
}

export type Part = Step | Comment;

/**
 * Parses a script. The grammar follows etcd's data-driven tests, except that a step may have several commands:
 *
 *     # A comment.
 *     propose 1 x
 *     persist 1
 *     ----
 *     1: accepted x at 1/3
 *
 * A blank line ends a step, so output never contains one.
 */
export function parseScript(text: string): Part[] {
  const parts: Part[] = [];
  const lines = text.split('\n');
  let block: string[] = [];
  let start = 1;
  for (let i = 0; i <= lines.length; i++) {
    const line = lines[i] ?? '';
    if (line !== '') {
      if (block.length === 0) start = i + 1;
      block.push(line);
    } else if (block.length > 0) {
      parts.push(parseBlock(block, start));
      block = [];
    }
  }
  return parts;
}

function parseBlock(block: readonly string[], line: number): Part {
  const end = block.indexOf(separator);
  const head = end === -1 ? block : block.slice(0, end);
  const comments = head.filter((text) => text.startsWith('#'));
  const commands = head.filter((text) => !text.startsWith('#'));
  if (commands.length === 0) return { kind: 'comment', comments };
  return { kind: 'step', line, comments, commands, expected: end === -1 ? null : block.slice(end + 1).join('\n') };
}

/** Renders a script with `outputOf(step)` as each step's expected output. */
export function renderScript(parts: readonly Part[], outputOf: (step: Step) => string): string {
  const blocks = parts.map((part) =>
    part.kind === 'comment' ? part.comments : [...part.comments, ...part.commands, separator, outputOf(part)],
  );
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}
