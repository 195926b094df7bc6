import { constants } from 'node:crypto';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { HandshakeScreen, isRecordStart, noCertificateCompression, recordEnd } from './handshake-screen.ts';

/** A second handshake would not be screened, nor would a compressed certificate. */
export const screenedOptions: number = constants.SSL_OP_NO_RENEGOTIATION + noCertificateCompression;

/**
 * Starts TLS on `stream`, and passes the server's handshake through a `HandshakeScreen`. A `secureContext` in `options`
 * must have the `screenedOptions`. `onInput` gets the length of all input, and can throw to end the connection.
 */
export function connectScreened(
  stream: Duplex,
  options: ConnectionOptions,
  onInput: (bytes: number) => void = () => {},
): TLSSocket {
  const screened = new Duplex({
    read: () => {},
    writev(chunks, done) {
      stream.cork();
      // The reader below reports a failure of the stream, with a better error.
      for (const [i, { chunk }] of chunks.entries())
        stream.write(chunk, i === chunks.length - 1 ? () => done() : undefined);
      stream.uncork();
    },
  });
  const transport = connect({ ...options, socket: screened, secureOptions: screenedOptions });
  const screen = new HandshakeScreen(transport, 'SERVER');
  let isSecure = false;
  transport.once('secure', () => (isSecure = true));
  const passOn = async (): Promise<void> => {
    let received: Buffer = Buffer.alloc(0);
    for await (const chunk of stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      onInput(chunk.length);
      received = Buffer.concat([received, chunk]);
      while (received.length > 0 && !transport.destroyed) {
        // OpenSSL has the best error for a server that does not speak TLS.
        const end = !isSecure && isRecordStart(received) ? recordEnd(received, 0) : received.length;
        if (end === null) break;
        if (!isSecure) screen.check(received.subarray(0, end));
        screened.push(received.subarray(0, end));
        received = received.subarray(end);
        if (!isSecure) await nextTurn();
      }
    }
    screened.push(null);
  };
  passOn().catch((error: unknown) => transport.destroy(error as Error));
  return transport;
}
