// Chooses between HTTP/1.1 and HTTP/2 during the TLS handshake (ALPN, RFC 7301).
import type { Socket } from 'node:net';
import type { TlsOptions } from 'node:tls';

const offeredHttp1 = new WeakSet<object>();

/**
 * With the etcd API, the client's order decides. A proxy such as Traefik puts `h2` first, and then sends gRPC over
 * whatever it gets. Otherwise `h2` is the last resort, only to tell a gRPC client which flag is missing.
 */
export function protocolChoice(servesGrpc: boolean): TlsOptions {
  if (!servesGrpc) return { ALPNProtocols: ['http/1.1', 'h2'] };
  return {
    ALPNProtocols: undefined,
    ALPNCallback({ protocols }) {
      if (protocols.includes('http/1.1')) offeredHttp1.add(this);
      return protocols.find((name) => name === 'h2' || name === 'http/1.1');
    },
  };
}

/** Returns whether the client also offered HTTP/1.1, as browsers, probes and proxies do, and gRPC clients do not. */
export function isGeneralClient(transport: Socket): boolean {
  return offeredHttp1.has(transport);
}
