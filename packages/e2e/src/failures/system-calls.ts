// Parses the output of `strace -f -yy`.

export interface SystemCall {
  readonly name: string;
  /** Path or socket address of the file descriptor in the first argument. */
  readonly target: string;
  readonly result: number;
  /** Line on which the call began. It can finish on a later line, because calls of different threads overlap. */
  readonly began: number;
  readonly finished: number;
  readonly line: string;
}

const completeCall = /^(?<thread>\d+) +(?<name>\w+)\(\d+<(?<target>.*?)>(?:,.*)?\) += (?<result>-?\d+)/;
/** A socket name contains `->`, so the target ends at the `>` before a comma or `<unfinished`. */
const unfinishedCall = /^(?<thread>\d+) +(?<name>\w+)\(\d+<(?<target>.*?)>(?:,.*)? *<unfinished \.\.\.>$/;
const resumedCall = /^(?<thread>\d+) +<\.\.\. (?<name>\w+) resumed>.*\) += (?<result>-?\d+)/;

export function parseTrace(text: string): SystemCall[] {
  const calls: SystemCall[] = [];
  /** The unfinished call of each thread. */
  const open = new Map<string, { readonly name: string; readonly target: string; readonly began: number }>();
  for (const [index, line] of text.split('\n').entries()) {
    const start = unfinishedCall.exec(line)?.groups;
    if (start !== undefined) {
      open.set(start['thread'] ?? '', {
        name: start['name'] ?? '',
        target: parseTarget(start['target']),
        began: index,
      });
      continue;
    }
    const end = resumedCall.exec(line)?.groups;
    if (end !== undefined) {
      const call = open.get(end['thread'] ?? '');
      if (call !== undefined) calls.push({ ...call, result: Number(end['result']), finished: index, line });
      open.delete(end['thread'] ?? '');
      continue;
    }
    const call = completeCall.exec(line)?.groups;
    if (call === undefined) continue;
    const { name = '', result, target } = call;
    calls.push({ name, target: parseTarget(target), result: Number(result), began: index, finished: index, line });
  }
  return calls;
}

function parseTarget(text: string | undefined): string {
  return (text ?? '').replace(/^TCP:\[/, '');
}
