import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Member } from '@conclave/member';
import { type ClusterStatus, type Permissions, ProtocolError } from '@conclave/protocol';
import type { Logger } from 'pino';
import type { OriginPolicy } from '../config/origin-policy.ts';
import { fenceKeys } from '../fence-signer.ts';
import { keepOpen } from '../net/http-stream.ts';
import type { MetricsPage } from '../telemetry/metrics.ts';
import { serveApi } from './api.ts';
import { bearerCredentials, errorResponse, type HttpExchange, type HttpResponse } from './exchange.ts';
import { encodings, type WebFile } from './web-files.ts';

/** Dependencies of the HTTP routes. */
export interface RouteContext {
  readonly member: Member;
  readonly policy: OriginPolicy;
  readonly log: Logger;
  /** Files of the dashboard by path, or `null` to serve a status page instead. */
  readonly dashboard: ReadonlyMap<string, WebFile> | null;
  readonly metrics: MetricsPage;
  /** Serves a request of the etcd API. Returns `false` for any other. */
  serveEtcd(path: string, request: IncomingMessage, response: ServerResponse): boolean;
}

export const etcdDisabled = 'this Conclave member does not serve the etcd API: start it with --etcd';

const jsonType = 'application/json; charset=utf-8';

/** `no-transform` and `x-accel-buffering` keep proxies from compressing or buffering the stream. */
const streamHeaders = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store, no-transform',
  'x-accel-buffering': 'no',
  'x-content-type-options': 'nosniff',
  connection: 'close',
};

/**
 * The dashboard fails over to any member. Listing them here would reveal their addresses without credentials. Sign-in
 * needs `https:` for the endpoints that a provider's discovery document names, and `wss:` already reaches every host.
 */
const dashboardPolicy =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' https: ws: wss:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** The paths under `/v1/` that need no credentials and are not part of the HTTP API. */
const publicPaths: readonly string[] = ['/v1/fence-keys', '/v1/sign-in'];

/** Routes an HTTP request to the health checks, the API, the dashboard or the metrics. */
export async function routeRequest(
  routes: RouteContext,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  try {
    await route(routes, request, response, signal);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const refusal = errorResponse(error);
    const { status } = refusal;
    // The message of an invalid request or value can quote the body, and values are never logged.
    logRefusal(routes, request, status, status === 400 || status === 422 ? 'the request is invalid' : error.message);
    sendJson(response, refusal);
  }
}

/** The caller gets the reason too, but health checks, scrapers and proxies discard it. */
function logRefusal({ log }: RouteContext, { method, socket }: IncomingMessage, status: number, reason: string): void {
  log.info({ address: socket.remoteAddress, method, code: status, reason }, 'refused an HTTP request');
}

async function route(
  routes: RouteContext,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { dashboard, member, metrics, policy } = routes;
  const refuse = (status: number, reason: string): void => {
    logRefusal(routes, request, status, reason);
    sendText(response, status, reason);
  };
  const rejection = policy.checkRequest(request.headers);
  if (rejection !== null) return refuse(403, rejection);
  if (request.headers['sec-websocket-key'] !== undefined) {
    return refuse(426, 'this WebSocket request lacks its Upgrade or Connection header: does a proxy drop them?');
  }
  const path = (request.url ?? '/').replace(/\?.*$/, '');
  if (routes.serveEtcd(path, request, response)) return;
  if (/^\/(?:v3(?:alpha|beta)?\/|version$)/.test(path)) return refuse(404, etcdDisabled);
  if (path === '/livez') return sendText(response, 200, 'event loop: ok');
  if (path === '/readyz') return sendReadiness(member, request, response);
  if (path.startsWith('/v1/') && !publicPaths.includes(path)) {
    const result = await serveApi({ member, randomBytes }, toExchange(request, response, signal));
    return 'events' in result ? void response.end(result.events) : sendJson(response, result);
  }
  const file = dashboard?.get(path);
  if (file === undefined && !['/', '/metrics', ...publicPaths].includes(path)) {
    return refuse(404, `not found: ${JSON.stringify(path)}. /v1/openapi.json lists the paths of the HTTP API`);
  }
  if (request.method !== 'GET' && request.method !== 'HEAD') return refuse(405, 'only GET and HEAD are allowed');
  if (path === '/v1/fence-keys') return sendFenceKeys(member, response);
  if (path === '/v1/sign-in') return sendSignIn(member, response);
  if (file !== undefined) return sendFile(request, response, file);
  const permissions = await requireClusterRead(member, request, path);
  if (path === '/metrics') return send(response, 200, metrics.contentType, await metrics.render(permissions));
  send(response, 200, 'text/html; charset=utf-8', renderStatusPage(member.status, member.removed));
}

async function requireClusterRead(member: Member, request: IncomingMessage, path: string): Promise<Permissions> {
  const applicant = { credentials: bearerCredentials(request), address: request.socket.remoteAddress };
  return member.authorize(applicant, 'cluster read', `GET ${path}`);
}

/** Reports one line per check. A member is ready if it knows a leader and can serve from its state. */
async function sendReadiness(member: Member, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const showsChecks = await maySeeChecks(member, request);
  const { leader } = member.status;
  // A stopping member keeps serving HTTP while load balancers take it out of service.
  const unready = member.isStopping() ? 'this member is stopping' : member.unready;
  const isReady = leader !== null && unready === null;
  const checks = [`leader: ${leader === null ? 'unknown' : `member ${leader}`}`, `state: ${unready ?? 'ok'}`];
  const summary = isReady ? 'ready' : 'not ready';
  sendText(response, isReady ? 200 : 503, showsChecks ? checks.join('\n') : summary);
}

/** A refusal only hides the details. An expired token in a probe must not take every member out of service. */
async function maySeeChecks(member: Member, request: IncomingMessage): Promise<boolean> {
  if (member.accessMode !== 'enforce') return true;
  // Probes would otherwise fill the audit log with refusals.
  if (request.headers.authorization === undefined) return false;
  return requireClusterRead(member, request, '/readyz').then(
    () => true,
    () => false,
  );
}

/** Needs no credentials, because the resources that verify signed fences are not clients of the cluster. */
function sendFenceKeys(member: Member, response: ServerResponse): void {
  const keys = fenceKeys(member);
  if (keys === null) sendText(response, 503, 'not ready');
  else send(response, 200, 'application/jwk-set+json', `${JSON.stringify(keys)}\n`);
}

/** Lists the identity providers with which people can sign in. A browser shows all of this in its address bar. */
function sendSignIn({ issuers }: Member, response: ServerResponse): void {
  const providers = issuers.flatMap(({ audience: clientId, issuer, name, signInScope: scope }) =>
    scope === null ? [] : { name, issuer, clientId, scope },
  );
  send(response, 200, jsonType, `${JSON.stringify({ providers })}\n`);
}

function toExchange(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): HttpExchange {
  const { headersDistinct, method = '', socket, url = '' } = request;
  return {
    method,
    url,
    headersDistinct,
    address: socket.remoteAddress,
    signal,
    // Destroying the request would close the connection before the client has the error.
    readBody: () => request.iterator({ destroyOnReturn: false }),
    keepOpen: () => keepOpen(request),
    sendEvents: (events, onWritten) => {
      if (!response.headersSent) {
        // Chunked encoding would take four writes per event.
        response.removeHeader('transfer-encoding');
        response.writeHead(200, streamHeaders);
      }
      response.write(events, onWritten);
    },
    destroy: () => socket.destroy(),
  };
}

function sendJson(response: ServerResponse, { body, headers = {}, status }: HttpResponse): void {
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  send(response, status, jsonType, body);
}

function sendText(response: ServerResponse, status: number, body: string): void {
  send(response, status, 'text/plain; charset=utf-8', `${body}\n`);
}

function send(response: ServerResponse, status: number, type: string, body: string | Buffer): void {
  response.writeHead(status, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
    'cache-control': 'no-store',
    'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'",
    ...commonHeaders(response),
  });
  response.end(body);
}

function commonHeaders({ req }: ServerResponse): Readonly<Record<string, string>> {
  return {
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    // Reusing the connection would require reading the rest of the body.
    ...(req.complete ? {} : { connection: 'close' }),
  };
}

async function sendFile(request: IncomingMessage, response: ServerResponse, file: WebFile): Promise<void> {
  const { bytes, compressed, etag, isImmutable, type } = file;
  const headers = {
    'content-type': type,
    'cache-control': isImmutable ? 'public, max-age=31536000, immutable' : 'no-cache',
    'content-security-policy': dashboardPolicy,
    etag,
    vary: 'accept-encoding',
    ...commonHeaders(response),
  };
  if (request.headers['if-none-match'] === etag) {
    response.writeHead(304, headers).end();
    return;
  }
  const accepted = String(request.headers['accept-encoding']).split(/[\s,;]+/);
  const encoding = encodings.find((name) => accepted.includes(name));
  const body = encoding === undefined ? bytes : await compressed(encoding);
  response.writeHead(200, {
    ...headers,
    ...(encoding && { 'content-encoding': encoding }),
    'content-length': body.length,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

function renderStatusPage(status: ClusterStatus, removed: string | null): string {
  const rows = status.members.map(
    ({ applied, clientUrl, commit, diskLow, durable, id, role }) =>
      `<tr><td>${id}<td>${role}${diskLow === true ? ', <strong>disk low</strong>' : ''}<td>${escapeHtml(clientUrl)}<td>${applied ?? '–'}<td>${commit ?? '–'}<td>${durable ?? '–'}`,
  );
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Conclave ${escapeHtml(status.clusterId)}</title>
<style>body{font:16px system-ui;margin:2rem}td,th{padding:.25rem 1rem;text-align:left}</style>
<h1>Conclave</h1>${removed === null ? '' : `<p><strong>${escapeHtml(removed)}</strong>`}<p>Cluster ${escapeHtml(status.clusterId)}, term ${status.term}, revision ${status.revision}, ${
    status.leader === null ? '<strong>no leader</strong>' : `led by member ${status.leader}`
  }</p><table><tr><th>member<th>role<th>clients<th>applied<th>committed<th>durable${rows.join('')}</table></html>
`;
}

function escapeHtml(value: string): string {
  return value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
