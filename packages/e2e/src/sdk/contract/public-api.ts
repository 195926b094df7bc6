// The public calls and their options, read from the API report, which another test keeps up to date.
import { readFileSync } from 'node:fs';

const wholeReport = readFileSync(new URL('../../../../tooling/api-report.md', import.meta.url), 'utf8');
const report = wholeReport
  .split(/^## /m)
  .filter((section) => /^@conclave\/(?:client|config)\b/.test(section))
  .join('');

const interfaces = findInterfaces(report);

function findInterfaces(text: string) {
  return Array.from(
    text.matchAll(/^(?:export )?(?:interface|declare (?:abstract )?class) (\w+)(.*)\{\n([^]*?)^\}/gm),
    ([, name = '', heritage = '', body = '']) => ({ name, heritage, body }),
  );
}

/** Returns the fields of all `…Options` types that a declaration mentions. */
function findOptions(declaration: string): string[] {
  if (declaration.includes('extends Pick<')) return declaration.match(/(?<=')\w+(?=')/g) ?? [];
  const types: string[] = declaration.match(/\w+Options\b/g) ?? [];
  return interfaces
    .filter(({ name }) => types.includes(name))
    .flatMap(({ body, heritage }) => [...findOptions(heritage), ...findFields(body)]);
}

function findFields(body: string): string[] {
  return body.match(/(?<=readonly )\w+(?=\??:)/g) ?? [];
}

function findCalls(): Map<string, readonly string[]> {
  const calls = new Map<string, readonly string[]>();
  const add = (name: string, signature: string): void => {
    const inline = findFields(/options\?: \{[^}]*/.exec(signature)?.[0] ?? '');
    calls.set(name, [...new Set([...(calls.get(name) ?? []), ...findOptions(signature), ...inline])]);
  };
  for (const [line, name = ''] of report.matchAll(/^export declare (?:function|const) (\w+).*/gm)) add(name, line);
  for (const { body, heritage, name } of interfaces) {
    if (heritage.includes('AsyncDisposable')) add(`${name}.dispose`, '');
    for (const [text, method] of body.matchAll(/^ {2}(?:readonly )?(\w+)(?:[(<]|: \()[^;]*/gm))
      if (/\): (?:Promise|Async|Listing)|=> Promise|Options/.test(text) || text.includes('options'))
        add(`${name}.${method}`, text);
  }
  return calls;
}

/** The option names of every function, and of every method that is asynchronous or has options. */
export const publicCalls: ReadonlyMap<string, readonly string[]> = findCalls();

/** The names of all functions and methods of all published packages, including the synchronous ones. */
export const everyCall: ReadonlySet<string> = new Set([
  ...(wholeReport.match(/(?<=^export declare (?:function|const) )\w+/gm) ?? []),
  ...findInterfaces(wholeReport)
    .filter(({ name }) => !/(?:Options|Props)$/.test(name))
    .flatMap(({ body, name }) =>
      Array.from(
        body.matchAll(/^ {2}(?:readonly |static )?(\w+)(?:[(<]|: \(.*=>)/gm),
        ([, method]) => `${name}.${method}`,
      ),
    ),
]);
