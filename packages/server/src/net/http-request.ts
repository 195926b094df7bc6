import { IncomingMessage } from 'node:http';

/**
 * A request that Node.js treats as an upgrade only if it opens a WebSocket.
 *
 * A server may ignore `Upgrade` (RFC 9110 §7.8), and Java's client and curl rely on that when they offer `h2c`. Unlike
 * `shouldUpgradeCallback`, this property also covers `CONNECT`, which Node.js would close without a response.
 */
export class HttpRequest extends IncomingMessage {
  get upgrade(): boolean {
    const { connection = '', 'content-length': length = '0', 'transfer-encoding': encoding, upgrade } = this.headers;
    const hasBody = length !== '0' || encoding !== undefined;
    return (
      this.method === 'GET' && upgrade?.toLowerCase() === 'websocket' && /\bupgrade\b/i.test(connection) && !hasBody
    );
  }

  set upgrade(_isOffered: boolean) {}

  /** Splits a target such as `http://host/path` into the `Host` header and the path (RFC 9112 §3.2.2). */
  toOriginForm(): void {
    const [, host, rest] = /^https?:\/\/([^/?]*)\/?(.*)$/is.exec(this.url ?? '') ?? [];
    if (host === undefined) return;
    this.headers.host = host;
    this.url = `/${rest}`;
  }
}
