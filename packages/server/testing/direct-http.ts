// Stands in for Node's HTTP server in the simulator. It needs no sockets, streams or real timers.
import { ProtocolError } from '@conclave/protocol';
import { serveApi } from '../src/http/api.ts';
import type { ApiHost } from '../src/http/context.ts';
import { errorResponse, type HttpExchange, type HttpResponse } from '../src/http/exchange.ts';

export interface DirectRequest {
  readonly method: string;
  readonly url: string;
  /** The names are in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object;
}

/** The client's end of a request. Each reply is the response, or a part of an event stream. */
interface Replies {
  send(reply: HttpResponse): void;
  close(): void;
}

/** The member's end of a request. `closed` must be called once, whichever side ends it. */
interface DirectExchange {
  receive(request: DirectRequest): void;
  closed(): void;
}

/** Accepts a connection for one request. A bug in a handler becomes a response with status 500. */
export function acceptRequest(host: ApiHost, replies: Replies): DirectExchange {
  const done = new AbortController();
  const receive = ({ body, headers, method, url }: DirectRequest): void => {
    const bytes = Buffer.from(JSON.stringify(body) ?? '');
    const allHeaders = { ...headers, 'content-type': 'application/json', 'content-length': `${bytes.length}` };
    const exchange: HttpExchange = {
      method,
      url,
      headersDistinct: Object.fromEntries(Object.entries(allHeaders).map(([name, value]) => [name, [value]])),
      address: undefined,
      signal: done.signal,
      readBody: () => [bytes],
      keepOpen: () => {},
      sendEvents: (events, onWritten) => {
        replies.send({ status: 200, body: events });
        host.member.timers.soon(onWritten);
      },
      destroy: () => replies.close(),
    };
    void serveApi(host, exchange)
      .catch((error) =>
        errorResponse(error instanceof ProtocolError ? error : new ProtocolError('INTERNAL', String(error))),
      )
      .then((result) => {
        replies.send('events' in result ? { status: 200, body: Buffer.from(result.events) } : result);
        replies.close();
      });
  };
  return { receive, closed: () => done.abort(null) };
}
