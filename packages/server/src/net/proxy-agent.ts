import { Agent, type RequestOptions } from 'node:https';
import { connect, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { callbackify } from 'node:util';
import { hostOf } from '../config/options.ts';
import { openTunnel, portOf } from './outbound-request.ts';
import { proxyFor } from './proxy.ts';

type Done = (error: Error | null, stream: Duplex) => void;

/**
 * An HTTPS agent that honors `HTTPS_PROXY` and `NO_PROXY` as members do. The option `proxyEnv` of Node.js reads
 * `NO_PROXY` differently. The option `timeout` limits the wait for a tunnel.
 */
export class ProxyAgent extends Agent {
  /** Node.js calls this for each new connection, and waits for `done` unless it returns a socket. */
  override createConnection(options: RequestOptions, done: Done): Duplex | undefined {
    const { createConnection } = Agent.prototype as unknown as { createConnection: (options: object) => Duplex };
    const host = options.host ?? '';
    const url = new URL(`https://${isIP(host) === 6 ? `[${host}]` : host}:${options.port}`);
    const proxy = proxyFor(url, process.env);
    if (proxy === null) return createConnection.call(this, options);
    const address = { host: hostOf(proxy), port: portOf(proxy) };
    const name = isIP(address.host) === 0 && { servername: address.host };
    const socket = proxy.protocol === 'https:' ? connectTls({ ...address, ...name }) : connect(address);
    const onTimeout = (): void =>
      void socket.destroy(Object.assign(new Error(`the proxy ${proxy.host} opened no tunnel`), { code: 'ETIMEDOUT' }));
    socket.setTimeout(this.options.timeout ?? 0, onTimeout);
    callbackify(async () => {
      await openTunnel(socket, proxy, url).catch((error: unknown) => {
        socket.destroy();
        throw error;
      });
      return createConnection.call(this, { ...options, socket: socket.setTimeout(0).off('timeout', onTimeout) });
    })(done);
    return undefined;
  }
}
