// Lets OpenSSL judge a certificate chain as a client would, in a TLS handshake in memory.
import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { connect, createSecureContext, createServer } from 'node:tls';
import type { KeyedCertificate } from './certificates.ts';

/** The default of Node.js 26 and of most Linux distributions. It rejects RSA keys below 2048 bits, and SHA-1. */
const ciphers = 'DEFAULT:@SECLEVEL=2';

/**
 * Returns why a client rejects the certificate, or `null`. The client trusts `ca`, which need not be a root, or else
 * the CAs of Node.js. It accepts any host name.
 */
export async function tryHandshake(served: KeyedCertificate, ca?: string): Promise<string | null> {
  const [near, far] = duplexPair();
  try {
    const server = createServer({ ...served, ciphers });
    const secureContext = createSecureContext({ ca, ciphers, allowPartialTrustChain: ca !== undefined });
    // The explicit `rejectUnauthorized` overrides $NODE_TLS_REJECT_UNAUTHORIZED.
    const options = { secureContext, rejectUnauthorized: true, checkServerIdentity: () => undefined };
    const client = connect({ ...options, socket: near });
    // Closing one end of the pair does not close the other. The server's errors include its handshake timeout.
    server.on('tlsClientError', (error) => client.destroy(error)).emit('connection', far);
    await once(
      client.on('error', () => {}),
      'secureConnect',
    );
    return null;
  } catch (error) {
    const { code, message, reason = message } = error as NodeJS.ErrnoException & { readonly reason?: string };
    const hint = code === 'INVALID_PURPOSE' ? '. The key usages of the whole chain must allow serverAuth' : '';
    return `is rejected in a TLS handshake: ${reason}${hint}`;
  } finally {
    near.destroy();
    far.destroy();
  }
}
