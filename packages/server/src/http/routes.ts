import type { IncomingMessage, ServerResponse } from 'node:http';
import { clientIdentity, type Member } from '@conclave/member';
import type { ClusterStatus } from '@conclave/protocol';
import type { OriginPolicy } from '../config/origin-policy.ts';
import type { RequestSlots } from '../net/request-slots.ts';
import type { TaskQueue } from '../net/task-queue.ts';
import type { MetricsPage } from '../telemetry/metrics.ts';
import { handleKeys, keysPath } from './keys.ts';
import type { WebFile } from './web-files.ts';

/** Dependencies of the HTTP routes. */
export interface RouteContext {
  readonly member: Member;
  readonly policy: OriginPolicy;
  /** Files of the dashboard by path, or `null` to serve a status page instead. */
  readonly dashboard: ReadonlyMap<string, WebFile> | null;
  readonly metrics: MetricsPage;
  readonly slots: RequestSlots;
  readonly tasks: TaskQueue;
}

/** Routes an HTTP request to the health checks, the keys API, the dashboard or the metrics. */
export async function routeRequest(
  routes: RouteContext,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { dashboard, member, metrics, policy, slots } = routes;
  const rejection = policy.checkRequest(request.headers);
  if (rejection !== null) return sendText(response, 403, rejection);
  const path = (request.url ?? '/').replace(/\?.*$/, '');
  // Health checks never wait for other requests, because supervisors restart a member that does not respond to them.
  if (path === '/livez') return sendText(response, 200, 'event loop: ok');
  if (path === '/readyz') return sendReadiness(member, response);
  const client = clientIdentity(request.socket.remoteAddress);
  if (!(await slots.take(client, signal))) return;
  if (path === keysPath || path.startsWith(`${keysPath}/`)) return serveKeys(routes, request, response, signal);
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return sendText(response, 405, 'only GET and HEAD are allowed');
  const file = dashboard?.get(path);
  if (file !== undefined) return sendFile(request, response, file, connectSources(request, member));
  if (path === '/metrics') return send(response, 200, metrics.contentType, await metrics.render());
  if (path === '/')
    return send(response, 200, 'text/html; charset=utf-8', renderStatusPage(member.status, member.removed));
  sendText(response, 404, `not found: ${path}`);
}

/** Reports one line per check. A member is ready if it knows a leader and can serve from its state. */
function sendReadiness({ status: { leader }, unready }: Member, response: ServerResponse): void {
  const checks = [`leader: ${leader === null ? 'unknown' : `member ${leader}`}`, `state: ${unready ?? 'ok'}`];
  sendText(response, leader === null || unready !== null ? 503 : 200, checks.join('\n'));
}

async function serveKeys(
  { member, tasks }: RouteContext,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { body, status } = await handleKeys(member, request, { signal, tasks });
  await tasks.run(clientIdentity(request.socket.remoteAddress), () => {
    send(response, status, 'application/json; charset=utf-8', `${JSON.stringify(body())}\n`);
  });
}

function sendText(response: ServerResponse, status: number, body: string): void {
  send(response, status, 'text/plain; charset=utf-8', `${body}\n`);
}

function send(response: ServerResponse, status: number, type: string, body: string | Buffer): void {
  response.writeHead(status, {
    'content-type': type,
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

function sendFile(request: IncomingMessage, response: ServerResponse, file: WebFile, connect: string): void {
  const { bytes, etag, gzipped, isImmutable, type } = file;
  const headers = {
    'content-type': type,
    'cache-control': isImmutable ? 'public, max-age=31536000, immutable' : 'no-cache',
    'content-security-policy': `default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src ${connect}; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
    etag,
    vary: 'accept-encoding',
    ...commonHeaders(response),
  };
  if (request.headers['if-none-match'] === etag) {
    response.writeHead(304, headers).end();
    return;
  }
  const acceptsGzip = /\bgzip\b/.test(String(request.headers['accept-encoding']));
  const body = acceptsGzip ? gzipped : bytes;
  const encoding = acceptsGzip ? { 'content-encoding': 'gzip' } : {};
  response.writeHead(200, { ...headers, ...encoding, 'content-length': body.length });
  response.end(request.method === 'HEAD' ? undefined : body);
}

/** Returns the CSP `connect-src` list: the host that served the page, plus all members for failover. */
function connectSources({ headers: { host } }: IncomingMessage, { members }: Member): string {
  // OriginPolicy has accepted the host, so it is a name or an address and cannot contain another directive.
  const pageOrigins = host === undefined ? [] : [`ws://${host}`, `wss://${host}`];
  return ["'self'", ...new Set([...pageOrigins, ...members.map(({ clientUrl }) => new URL(clientUrl).origin)])].join(
    ' ',
  );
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
