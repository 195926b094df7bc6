// Lists the names that users depend on. Most come from reference pages, which other tests compare with the code.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { methodsByGrpcPath } from '@conclave/etcd/src/methods.ts';
import { alarmSeverities } from '@conclave/protocol';
import { root } from '@conclave/tooling/workspace';

/** The keywords of JSON Schema and OpenAPI that lead to names. */
interface Described {
  readonly properties?: Readonly<Record<string, Described>>;
  readonly items?: Described;
}

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly parameters: { name: string }[] }>>>>;
}

/** Returns lines such as `cli: conclave lock --ttl`. `endpoint` is a running member, which describes its HTTP API. */
export async function listPublicNames(endpoint: string): Promise<string[]> {
  const response = await fetch(`${endpoint.replace('ws:', 'http:')}/v1/openapi.json`);
  const byArea = {
    api: listExports(),
    cli: listCommands(),
    'exit code': findAll('docs/reference/cli.md', /^\| (\d+) \|/gm),
    setting: findAll('docs/reference/server-configuration.md', /^\| `(\w+)` \| `--/gm),
    variable: ['environment', 'server-configuration'].flatMap((page) =>
      findAll(`docs/reference/${page}.md`, /`(CONCLAVE_\w+)`/g),
    ),
    error: findAll('docs/reference/errors.md', /^\| (\d+ \| `\w+)`/gm).map((row) => row.replace('| `', '')),
    metric: findAll('docs/reference/metrics.md', /^\| `(conclave_\w+)` \|/gm),
    alarm: Object.keys(alarmSeverities),
    http: listRoutes((await response.json()) as OpenApi),
    etcd: [...methodsByGrpcPath.keys()],
    webhook: findAll('docs/operations/notifications.md', /^\| `(\w+\.[\w-]+)` \|/gm),
    chart: listProperties(JSON.parse(read('deploy/helm/conclave/values.schema.json')) as Described),
  };
  return Object.entries(byArea).flatMap(([area, names]) => {
    if (names.length === 0) throw new Error(`found no names for "${area}"`);
    return [...new Set(names)].toSorted().map((name) => `${area}: ${name}`);
  });
}

/** Lists each export that is not experimental, and the members of each exported interface and class. */
function listExports(): string[] {
  const sections = sectionsOf('packages/tooling/api-report.md', /^## (@conclave\/\S+)$/m);
  const stable = sections.filter(([, text]) => !text.trimStart().startsWith('**Experimental**'));
  return stable.flatMap(([entry, text]) =>
    text.split(/\n\n|```ts\n/).flatMap((declaration) => {
      const [, kind, name] = /^export (?:declare )?(\w+) (\w+)/.exec(declaration) ?? [];
      if (name === undefined) return [];
      const members =
        kind === 'interface' || kind === 'class' ? [...declaration.matchAll(/^ {2}(?:\w+ )*(\w+)[?:(<]/gm)] : [];
      return [`${entry} ${name}`, ...members.map(([, member]) => `${entry} ${name}.${member}`)];
    }),
  );
}

function listCommands(): string[] {
  return sectionsOf('docs/reference/cli.md', /^#+ (conclave .+)$/m).flatMap(([command, text]) => {
    const flagCells = text.match(/^\| `-[^`]+`|^\[Global flags].+/gm)?.join(' ') ?? '';
    return [command, ...(flagCells.match(/(?<=[` ])--?[a-z][\w-]*/g) ?? []).map((flag) => `${command} ${flag}`)];
  });
}

/** Lists each route with its parameters, and the fields of its bodies wherever they are nested. */
function listRoutes(document: OpenApi): string[] {
  const resolve = (reference: string): unknown =>
    reference
      .split('/')
      .slice(1)
      .reduce<unknown>((parent, name) => (parent as Record<string, unknown>)[name], document);
  const fieldsIn = (node: unknown): string[] => {
    if (typeof node !== 'object' || node === null) return [];
    if ('$ref' in node) return fieldsIn(resolve(node.$ref as string));
    return [...Object.keys((node as Described).properties ?? {}), ...Object.values(node).flatMap(fieldsIn)];
  };
  return Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) => {
      const route = `${method.toUpperCase()} ${path}`;
      const parts = [...operation.parameters.map(({ name }) => name), ...fieldsIn(operation)];
      return [route, ...parts.map((part) => `${route} ${part}`)];
    }),
  );
}

function listProperties({ items, properties = items?.properties ?? {} }: Described): string[] {
  return Object.entries(properties).flatMap(([name, inner]) => [
    name,
    ...listProperties(inner).map((path) => `${name}.${path}`),
  ]);
}

/** Splits a page at a heading with one group, and returns each title with its text. */
function sectionsOf(page: string, heading: RegExp): [title: string, text: string][] {
  const [, ...parts] = read(page).split(heading);
  return parts.flatMap((title, i) => (i % 2 === 0 ? [[title, parts[i + 1] ?? '']] : []));
}

function findAll(page: string, pattern: RegExp): string[] {
  return [...read(page).matchAll(pattern)].map(([, name]) => name ?? '');
}

function read(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}
