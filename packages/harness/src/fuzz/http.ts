// Requests of the HTTP API, derived from the OpenAPI document that the member serves.
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { get } from 'node:https';
import { json } from 'node:stream/consumers';
import type { FuzzedCluster } from './cluster.ts';
import type { SentRequest } from './journal.ts';
import { type FuzzValues, weighted } from './values.ts';
import type { Visit } from './visit.ts';

interface JsonSchema {
  readonly type?: string;
  readonly anyOf?: readonly JsonSchema[];
  readonly const?: string;
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: JsonSchema;
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: JsonSchema | false;
}

type Place = 'path' | 'query' | 'header';

interface ApiOperation {
  readonly parameters: readonly { name: string; in: Place; required: boolean; schema: JsonSchema }[];
  readonly requestBody?: { readonly content: { readonly 'application/json': { readonly schema: JsonSchema } } };
}

type Paths = Readonly<Record<string, Readonly<Record<string, ApiOperation>>>>;

export type Api = readonly (ApiOperation & { readonly template: string; readonly method: string })[];

export type Header = readonly [name: string, value: string];

export interface HttpRequest {
  /** Names the operation in reports. */
  readonly operation: string;
  readonly method: string;
  readonly path: string;
  readonly headers: readonly Header[];
  readonly body: Buffer;
}

/** Returns the JSON text of a value. */
function generate(values: FuzzValues, schema: JsonSchema, name: string): string {
  if (schema.anyOf !== undefined) return generate(values, values.random.pick(schema.anyOf), name);
  const { additionalProperties: rest, items, pattern, properties = {}, required = [], type } = schema;
  if (type === 'boolean') return `${values.random.chance(0.5)}`;
  if (type === 'integer' || type === 'number') return `${values.integer(name, schema.minimum, schema.maximum)}`;
  if (items !== undefined) return `[${values.list(name, () => generate(values, items, name), schema.maxItems).join()}]`;
  if (type === 'object') {
    const fields = Object.entries(properties)
      .filter(([field]) => required.includes(field) || values.isPresent())
      .map(([field, inner]) => [field, generate(values, inner, field)] as const);
    const other = (inner: JsonSchema) => [values.fieldName(name), generate(values, inner, name)] as const;
    const others = rest ? values.list(name, () => other(rest)) : [];
    return values.jsonObject([...fields, ...others]);
  }
  if (type !== 'string') throw new Error(`cannot generate ${name} from the schema ${JSON.stringify(schema)}`);
  const choices = schema.enum ?? [schema.const];
  const known = pattern === undefined ? values.random.pick(choices) : values.recallMatch(new RegExp(pattern));
  return JSON.stringify(known === undefined || values.breaks(`${name} is arbitrary`) ? values.text(name) : known);
}

export async function readApi({ ca, members }: FuzzedCluster): Promise<Api> {
  const [response] = await once(get(`https://127.0.0.1:${members[0]?.port}/v1/openapi.json`, { ca }), 'response');
  const operations = parseApi(await json(response));
  return weighted(operations, (each) => each.parameters.length + Object.keys(bodyOf(each)?.properties ?? {}).length);
}

/** Returns the operations of an OpenAPI document. */
export function parseApi(document: unknown): Api {
  return Object.entries((document as { paths: Paths }).paths).flatMap(([template, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ ...operation, template, method: method.toUpperCase() })),
  );
}

function bodyOf({ requestBody }: ApiOperation): JsonSchema | undefined {
  return requestBody?.content['application/json'].schema;
}

export function generateApiRequest(values: FuzzValues, api: Api): HttpRequest {
  const operation = values.random.pick(api);
  const { method, parameters, template } = operation;
  const given: Record<Place, Header[]> = { path: [], query: [], header: [['content-type', 'application/json']] };
  for (const { in: place, name, required, schema } of parameters) {
    if (!required && !values.isPresent()) continue;
    const text = generate(values, schema, name);
    given[place].push([name, text.startsWith('"') ? (JSON.parse(text) as string) : text]);
  }
  let path = template;
  for (const [name, value] of given.path) path = path.replace(`{${name}}`, percentEncode(value));
  const query = values.reshape(given.query, unknownHeader).map((pair) => pair.map(percentEncode).join('='));
  if (query.length > 0) path += `?${query.join('&')}`;
  const schema = bodyOf(operation);
  const body = values.corrupt('body', Buffer.from(schema === undefined ? '' : generate(values, schema, 'body')));
  const headers = values.reshape(given.header, () => unknownHeader('unknown'));
  return { operation: `HTTP ${method} ${template}`, method, path, headers, body };
}

export const unknownHeader = (name: string): Header => [name, '1'];

/** Encodes a lone surrogate as the invalid UTF-8 that a careless client would send. */
function percentEncode(text: string): string {
  const parts = text.split(/\p{Surrogate}/u);
  return parts.map(encodeURIComponent).join('%ED%A0%80');
}

/** Returns the UTF-8 bytes of a header, without those that Node.js refuses to send. `raw.ts` sends these too. */
export function toHeaderValue(text: string): string {
  return Buffer.from(text)
    .toString('latin1')
    .replaceAll(/[^ -~\x80-\xff]/g, '');
}

export async function visitApi(visit: Visit, api: Api): Promise<void> {
  await visitHttp(
    visit,
    () => generateApiRequest(visit.values, api),
    (status) => status === 500,
  );
}

/** Sends requests one after another, and reuses the connection if it can. */
export async function visitHttp(
  visit: Visit,
  generateRequest: () => HttpRequest,
  isBug: (status: number, body: string) => boolean,
): Promise<void> {
  const agent = Object.assign(new Agent({ keepAlive: true }), { createConnection: () => visit.connect('http/1.1') });
  const receive = (sent: SentRequest, status: number, body: string): void => {
    if (isBug(status, body)) visit.fail(`status ${status}: ${body.slice(0, 1_000)}`, sent);
    if (status !== 503 && status !== 504) visit.settle(sent, status === 200);
    if (status !== 200 || !/^\{.*\}\n?$/.test(body)) return;
    // etcd's gateway sends integers as strings.
    visit.values.learn(JSON.parse(body.replaceAll(/(?<=[^\\]":)"([1-9]\d{0,14})"/g, '$1')));
  };
  while (visit.next()) {
    const { body, headers, method, operation, path } = generateRequest();
    const authorization = visit.authorization();
    const sent = visit.record(operation);
    const outgoing = request({ agent, host: '127.0.0.1', method, path }).on('error', () => {});
    for (const [name, value] of headers) outgoing.appendHeader(name, toHeaderValue(value));
    if (authorization !== null) outgoing.setHeader('authorization', toHeaderValue(authorization));
    const hasEnded = await visit.wait([sent], (done) => {
      outgoing.on('close', done).end(body);
      outgoing.on('response', (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
        response.on('close', () => receive(sent, response.statusCode ?? 0, response.complete ? text : `${text}…`));
      });
    });
    if (!hasEnded) outgoing.destroy();
  }
}
