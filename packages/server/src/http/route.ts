import * as z from 'zod';
import type { HttpContext } from './context.ts';
import type { HttpExchange, HttpResponse, StreamEnd } from './exchange.ts';
import { invalid, parseBody, parseHeaders, parseQuery, percentDecode, validate } from './request.ts';

type Responses = Readonly<Record<number, z.ZodType>>;

/** One operation of the API. Routing, validation and the OpenAPI document all follow from this declaration. */
export interface Route<
  Query extends z.ZodObject = z.ZodObject,
  Headers extends z.ZodObject = z.ZodObject,
  Body extends z.ZodObject = z.ZodObject,
  Statuses extends Responses = Responses,
> {
  readonly operationId: string;
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** It may end with a placeholder such as `{key}`, which matches the rest of the path, including slashes. */
  readonly path: string;
  readonly summary: string;
  readonly description?: string;
  /** The schema of the placeholder. */
  readonly name?: z.ZodString;
  readonly query?: Query;
  readonly headers?: Headers;
  readonly body?: Body;
  /** The body for each status. Every route can also fail with an `ErrorResponse`. */
  readonly responses: Statuses;
  /** The schemas of the server-sent events by name, if status 200 is a stream. */
  readonly events?: Readonly<Record<string, z.ZodType>>;
  handle(call: {
    readonly http: HttpContext;
    readonly name: string;
    readonly query: z.output<Query>;
    readonly headers: z.output<Headers>;
    readonly body: z.output<Body>;
    readonly respond: <Status extends keyof Statuses & number>(
      status: Status,
      body: z.input<Statuses[Status]>,
    ) => HttpResponse;
  }): Promise<HttpResponse | StreamEnd>;
}

/** Infers the types of the handler's arguments and responses from the schemas. */
export function route<
  Query extends z.ZodObject,
  Headers extends z.ZodObject,
  Body extends z.ZodObject,
  Statuses extends Responses,
>(declaration: Route<Query, Headers, Body, Statuses>): Route {
  return declaration;
}

/** Returns the part of `path` that the placeholder matches, `''` if there is none, or `null` if the path differs. */
export function matchPath({ path: pattern }: Route, path: string): string | null {
  const [start = '', placeholder] = pattern.split('{');
  if (placeholder === undefined) return path === start || path === `${start}/` ? '' : null;
  return path.startsWith(start) && path !== start ? path.slice(start.length) : null;
}

/** Returns the schema of the path's parameters. */
export function pathParameters({ name, path }: Route): z.ZodObject {
  return name === undefined ? noFields : z.object({ [path.slice(path.indexOf('{') + 1, -1)]: name });
}

const noFields = z.object({});

/** Validates a request and passes it to the handler. `encodedName` is the result of `matchPath`. */
export async function callRoute(
  declaration: Route,
  http: HttpContext,
  encodedName: string,
): Promise<HttpResponse | StreamEnd> {
  const { exchange } = http;
  const name = percentDecode('the path', encodedName);
  const problem = declaration.name?.safeParse(name).error?.issues[0];
  if (problem !== undefined) throw invalid(`the name in the path must be ${problem.message}`);
  const query = parseQuery(declaration.query ?? noFields, exchange.url);
  const headers = parseHeaders(declaration.headers ?? noFields, exchange);
  if (declaration.method !== 'GET') rejectConditionHeaders(exchange);
  const body = await readBody(declaration, http);
  return declaration.handle({ http, name, query, headers, body, respond: (status, json) => http.json(status, json) });
}

/** Ignoring one of these headers would turn a conditional write into an unconditional one. */
function rejectConditionHeaders({ headersDistinct: headers }: HttpExchange): void {
  const name = ['if-match', 'if-none-match', 'if-unmodified-since'].find((header) => header in headers);
  if (name !== undefined) throw invalid(`the ${name} header is not supported: use ifRevision in the body of a PUT`);
}

async function readBody({ body, method }: Route, http: HttpContext): Promise<Record<string, unknown>> {
  const headers = http.exchange.headersDistinct;
  const isEmpty = headers['transfer-encoding'] === undefined && Number(headers['content-length']?.[0] ?? 0) === 0;
  if (isEmpty) return validate(body ?? noFields, {});
  // Silently ignoring a body could turn an intended conditional delete into an unconditional one.
  if (body === undefined) throw invalid(`${method} must not have a body`);
  // A page of another origin can send this content type only after a preflight request, which is never allowed.
  const type = headers['content-type']?.[0] ?? '';
  if (!/^application\/json\b/i.test(type)) {
    throw invalid(`content-type must be application/json, got ${JSON.stringify(type)}`);
  }
  return http.parseBody((json) => parseBody(body, json));
}
