// The HTTP API, for programs without the SDK. docs/guides/http.md describes it.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Member } from '@conclave/member';
import { ProtocolError } from '@conclave/protocol';
import { HttpContext, type HttpResponse } from './context.ts';
import { keyRoutes } from './keys.ts';
import { lockRoutes } from './locks.ts';
import { describeApi } from './openapi.ts';
import { callRoute, matchPath } from './route.ts';
import { sessionRoutes } from './sessions.ts';
import { watchRoute } from './watch.ts';

const routes = [...keyRoutes, watchRoute, ...sessionRoutes, ...lockRoutes];
const documentPath = '/v1/openapi.json';
let document: Buffer | undefined;

/** Resolves to `null` if the response was streamed. Rejects with `ProtocolError`. */
export async function serveApi(
  member: Member,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<HttpResponse | null> {
  const { method, url = '' } = request;
  const path = url.replace(/\?.*$/s, '');
  if (path === documentPath && (method === 'GET' || method === 'HEAD')) {
    document ??= Buffer.from(`${JSON.stringify(describeApi(routes), null, 2)}\n`);
    return { status: 200, body: document };
  }
  const matches = routes.filter((route) => matchPath(route, path) !== null);
  if (matches.length === 0) {
    throw new ProtocolError('NOT_FOUND', `${documentPath} lists no path ${JSON.stringify(path)}`);
  }
  const http = new HttpContext(member, request, response, signal);
  await http.authenticate();
  // A stream would never end without a body to write.
  const route = matches.find((match) => match.method === (method === 'HEAD' && !match.events ? 'GET' : method));
  if (route !== undefined) return callRoute(route, http, request, matchPath(route, path) ?? '');
  const allowed = matches.map((match) => match.method).join(', ');
  response.setHeader('allow', allowed);
  const message = `the method for ${matches[0]?.path} must be one of ${allowed}, got ${method}`;
  return http.json(405, { error: 'INVALID_ARGUMENT', message, outcome: 'not-applied' });
}
