// The HTTP API, for programs without the SDK. docs/guides/http.md describes it.
import { ProtocolError } from '@conclave/protocol';
import { type ApiHost, HttpContext } from './context.ts';
import type { HttpExchange, HttpResponse, StreamEnd } from './exchange.ts';
import { keyRoutes } from './keys.ts';
import { lockRoutes } from './locks.ts';
import { describeApi } from './openapi.ts';
import { callRoute, matchPath } from './route.ts';
import { sessionRoutes } from './sessions.ts';
import { watchRoute } from './watch.ts';

const routes = [...keyRoutes, watchRoute, ...sessionRoutes, ...lockRoutes];
const documentPath = '/v1/openapi.json';
let document: Buffer | undefined;

/** Serves one request. Rejects with a `ProtocolError`, which `errorResponse` turns into the response. */
export async function serveApi(host: ApiHost, exchange: HttpExchange): Promise<HttpResponse | StreamEnd> {
  const { method, url } = exchange;
  const path = url.replace(/\?.*$/s, '');
  if (path === documentPath && (method === 'GET' || method === 'HEAD')) {
    document ??= Buffer.from(`${JSON.stringify(describeApi(routes), null, 2)}\n`);
    return { status: 200, body: document };
  }
  const matches = routes.filter((route) => matchPath(route, path) !== null);
  if (matches.length === 0) {
    throw new ProtocolError('NOT_FOUND', `${documentPath} lists no path ${JSON.stringify(path)}`);
  }
  const http = new HttpContext(host, exchange);
  await http.authenticate();
  // A stream would never end without a body to write.
  const route = matches.find((match) => match.method === (method === 'HEAD' && !match.events ? 'GET' : method));
  if (route !== undefined) return callRoute(route, http, matchPath(route, path) ?? '');
  const allowed = matches.map((match) => match.method).join(', ');
  const message = `the method for ${matches[0]?.path} must be one of ${allowed}, got ${method}`;
  const refusal = http.json(405, { error: 'INVALID_ARGUMENT', message, outcome: 'not-applied' });
  return { ...refusal, headers: { allow: allowed } };
}
