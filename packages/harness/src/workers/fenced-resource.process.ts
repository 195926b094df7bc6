// An external HTTP store that rejects any fence lower than the highest one that it has accepted. POST {resource, owner,
// token} returns {accepted, seq}, and GET returns all uses in order. Prints its port.
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

interface Use {
  readonly resource: string;
  readonly owner: string;
  readonly token: number;
}

const uses: (Use & { readonly accepted: boolean; readonly seq: number })[] = [];
const highestFences = new Map<string, number>();

async function handle(request: IncomingMessage): Promise<object> {
  if (request.method === 'GET') return uses;
  const use = JSON.parse(await text(request)) as Use;
  const accepted = use.token >= (highestFences.get(use.resource) ?? 0);
  if (accepted) highestFences.set(use.resource, use.token);
  const outcome = { accepted, seq: uses.length + 1 };
  uses.push({ ...use, ...outcome });
  return outcome;
}

const server = createServer((request, response) => {
  handle(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error: unknown) => response.writeHead(400).end(String(error)),
  );
});
// A paused worker reuses its connection when it resumes.
server.keepAliveTimeout = 0;
server.listen(0, '127.0.0.1', () => {
  const address = server.address();
  if (address !== null && typeof address === 'object') console.log(`listening on ${address.port}`);
});
