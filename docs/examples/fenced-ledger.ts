// An external store that checks fences: it rejects a write whose fence is lower than one it has already seen.
//
// POST {job, fence, worker} returns 201 or 409, and GET returns all lines. For real databases, see
// docs/guides/fencing.md.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { z } from 'zod';

const Line = z.object({ job: z.number(), fence: z.number(), worker: z.string() });
const lines: z.infer<typeof Line>[] = [];

const server = createServer((request, response) => {
  const respond = (status: number, body = '') => response.writeHead(status).end(body);
  if (request.method !== 'POST') respond(200, JSON.stringify(lines));
  else
    json(request).then(
      (body) => respond(append(body)),
      () => respond(400),
    );
});

/** Returns the HTTP status. The function is synchronous, so no other write can come between check and append. */
function append(body: unknown): number {
  const { data: line } = Line.safeParse(body);
  if (line === undefined) return 400;
  if (line.fence < (lines.at(-1)?.fence ?? 0)) return 409;
  lines.push(line);
  return 201;
}

server.listen(Number(process.argv[2] ?? 8_090), '127.0.0.1', () => {
  const address = server.address();
  if (typeof address === 'object') console.log(`the ledger is at http://127.0.0.1:${address?.port}`);
});
