import type { IncomingMessage, ServerResponse } from 'node:http';
import { clientIdentity, type Member } from '@conclave/member';
import type { ClusterStatus } from '@conclave/protocol';
import { answerKeys, keysPath } from './endpoints/keys.ts';
import type { MetricsPage } from './endpoints/metrics.ts';
import type { OriginPolicy } from './origin-policy.ts';
import type { TaskQueue } from './port/task-queue.ts';
import type { RequestSlots } from './request-slots.ts';
import type { WebFile } from './web-files.ts';

/** Everything that the HTTP side of the client port needs. */
export interface Site {
  readonly member: Member;
  readonly policy: OriginPolicy;
  /** Files of the dashboard by path, or `null` to serve a status page instead. */
  readonly dashboard: ReadonlyMap<string, WebFile> | null;
  readonly metrics: MetricsPage;
  readonly slots: RequestSlots;
  readonly tasks: TaskQueue;
}

/** Answers an HTTP request: health and metrics for machines, keys for scripts, the dashboard for people. */
export async function answerHttp(
  site: Site,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { dashboard, member, metrics, policy, slots } = site;
  const refusal = policy.requestRefusal(request.headers);
  if (refusal !== null) return text(response, 403, refusal);
  const path = (request.url ?? '/').replace(/\?.*$/, '');
  // Supervisors restart a member that does not answer these, so they never wait for other requests.
  if (path === '/livez') return text(response, 200, 'event loop: it answers');
  if (path === '/readyz') return ready(member, response);
  const client = clientIdentity(request.socket.remoteAddress);
  if (!(await slots.take(client, signal))) return;
  if (path === keysPath || path.startsWith(`${keysPath}/`)) return keys(site, request, response, signal);
  if (request.method !== 'GET' && request.method !== 'HEAD') return text(response, 405, 'only GET is answered');
  const file = dashboard?.get(path);
  if (file !== undefined) return sendFile(request, response, file, connectSources(request, member));
  if (path === '/metrics') return send(response, 200, metrics.contentType, await metrics.render());
  if (path === '/') return send(response, 200, 'text/html; charset=utf-8', page(member.status, member.removed));
  text(response, 404, `there is nothing at ${path}`);
}

/** Ready: it follows a leader or is one, and has the state, so that reads and writes through it can be answered. Each check has a line. */
function ready({ status: { leader }, unready }: Member, response: ServerResponse): void {
  const checks = [
    `leader: ${leader === null ? 'none is known' : `member ${leader}`}`,
    `state: ${unready ?? 'it serves'}`,
  ];
  text(response, leader === null || unready !== null ? 503 : 200, checks.join('\n'));
}

async function keys(
  { member, tasks }: Site,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { body, status } = await answerKeys(member, request, { signal, tasks });
  await tasks.run(clientIdentity(request.socket.remoteAddress), () => {
    send(response, status, 'application/json; charset=utf-8', `${JSON.stringify(body())}\n`);
  });
}

function text(response: ServerResponse, status: number, body: string): void {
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
    // The rest of the body would have to be received before the next request.
    ...(req.complete ? {} : { connection: 'close' }),
  };
}

function sendFile(request: IncomingMessage, response: ServerResponse, file: WebFile, connect: string): void {
  const { bytes, etag, gzipped, isForEver, type } = file;
  const headers = {
    'content-type': type,
    'cache-control': isForEver ? 'public, max-age=31536000, immutable' : 'no-cache',
    'content-security-policy': `default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src ${connect}; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
    etag,
    vary: 'accept-encoding',
    ...commonHeaders(response),
  };
  if (request.headers['if-none-match'] === etag) {
    response.writeHead(304, headers).end();
    return;
  }
  const accepts = /\bgzip\b/.test(String(request.headers['accept-encoding']));
  const body = accepts ? gzipped : bytes;
  const encoding = accepts ? { 'content-encoding': 'gzip' } : {};
  response.writeHead(200, { ...headers, ...encoding, 'content-length': body.length });
  response.end(request.method === 'HEAD' ? undefined : body);
}

/** The page talks to the member that served it, by the name under which it was reached, and to the others when that one is gone. */
function connectSources({ headers: { host } }: IncomingMessage, { members }: Member): string {
  // OriginPolicy has accepted the host, so it is a name or an address and cannot contain another directive.
  const own = host === undefined ? [] : [`ws://${host}`, `wss://${host}`];
  return ["'self'", ...new Set([...own, ...members.map(({ clientUrl }) => new URL(clientUrl).origin)])].join(' ');
}

function page(status: ClusterStatus, removed: string | null): string {
  const rows = status.members.map(
    ({ applied, clientUrl, commit, diskLow, durable, id, role }) =>
      `<tr><td>${id}<td>${role}${diskLow === true ? ', <strong>disk low</strong>' : ''}<td>${escape(clientUrl)}<td>${applied ?? '–'}<td>${commit ?? '–'}<td>${durable ?? '–'}`,
  );
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Conclave ${escape(status.clusterId)}</title>
<style>body{font:16px system-ui;margin:2rem}td,th{padding:.25rem 1rem;text-align:left}</style>
<h1>Conclave</h1>${removed === null ? '' : `<p><strong>${escape(removed)}</strong>`}<p>Cluster ${escape(status.clusterId)}, term ${status.term}, revision ${status.revision}, ${
    status.leader === null ? '<strong>no leader</strong>' : `led by member ${status.leader}`
  }</p><table><tr><th>member<th>role<th>clients<th>applied<th>committed<th>durable${rows.join('')}</table></html>
`;
}

function escape(value: string): string {
  return value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
