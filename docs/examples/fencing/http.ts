// Fencing in an HTTP service: a handler wrapper that rejects requests with a stale fence.
//
// It protects the work that a handler finishes before its promise resolves, within one process. If several processes
// serve the same resource, check the fence in their shared database instead.
import type { IncomingMessage, ServerResponse } from 'node:http';

/** Stores the largest fence seen for each lock. */
export interface Fences {
  /** Records the fence, or returns false if it is stale. */
  claim(lock: string, fence: number): boolean;
}

/** Loses all fences on restart. Use it only if the protected state is also in memory. */
export class FencesInMemory implements Fences {
  readonly #largest = new Map<string, number>();

  claim(lock: string, fence: number): boolean {
    if (fence < (this.#largest.get(lock) ?? 0)) return false;
    this.#largest.set(lock, fence);
    return true;
  }
}

export type Handler<Request, Response> = (request: Request, response: Response) => Promise<void>;
export type Next = (error?: unknown) => void;

export interface GateOptions<Request> {
  readonly fences: Fences;
  /** Returns the lock that protects the requested resource. Never let the client choose it. */
  readonly lockOf: (request: Request) => string;
  /** If set, the header must hold a signed fence instead of a number. See signed-http.ts. */
  readonly verify?: (proof: string, lock: string) => Promise<number | null>;
}

/** Maximum number of queued requests per lock. */
const maxWaiting = 100;

/**
 * Wraps `handler` for node:http or Express. Requests for one lock run one at a time, because an old holder's slow
 * request could otherwise write after the new holder's. Use a single wrapper for all routes that share a lock, and read
 * the request body before calling it.
 *
 * Responds with 428 if the fence is missing, 400 if it is malformed, 403 if its proof is invalid, 409 if it is stale,
 * and 503 if the queue is full.
 */
export function fenced<Request extends IncomingMessage, Response extends ServerResponse>(
  { fences, lockOf, verify }: GateOptions<Request>,
  handler: Handler<Request, Response>,
): (request: Request, response: Response, next?: Next) => void {
  const queues = new Map<string, { waiting: number; last: Promise<void> }>();

  async function enqueue(request: Request, response: Response): Promise<void> {
    const header = request.headers['conclave-fence'];
    if (header === undefined) return sendError(response, 428, { error: 'the Conclave-Fence header is missing' });
    const lock = lockOf(request);
    const fence = verify === undefined ? parseFence(String(header)) : await verify(String(header), lock);
    if (fence === null) return sendError(response, 403, { error: 'the proof is not valid for this resource', lock });
    if (!Number.isSafeInteger(fence))
      return sendError(response, 400, { error: 'Conclave-Fence must be a positive integer' });
    const queue = queues.getOrInsert(lock, { waiting: 0, last: Promise.resolve() });
    if (queue.waiting === maxWaiting) return sendError(response, 503, { error: 'too many queued requests', lock });
    queue.waiting += 1;
    const turn = queue.last.then(async () => {
      if (fences.claim(lock, fence)) await handler(request, response);
      else sendError(response, 409, { error: 'stale fence', lock, fence });
    });
    queue.last = turn
      .catch(() => {})
      .then(() => {
        queue.waiting -= 1;
        if (queue.waiting === 0) queues.delete(lock);
      });
    return turn;
  }

  async function run(request: Request, response: Response, next: Next | undefined): Promise<void> {
    try {
      await enqueue(request, response);
    } catch (error) {
      if (next !== undefined) next(error);
      else if (response.headersSent) response.destroy();
      else sendError(response, 500, { error: 'failed' });
    }
  }

  return (request, response, next) => void run(request, response, next);
}

function parseFence(text: string): number {
  return /^[1-9]\d*$/.test(text) ? Number(text) : Number.NaN;
}

function sendError(response: ServerResponse, status: number, body: Readonly<Record<string, unknown>>): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}
