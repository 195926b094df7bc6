import type { OpenSocket } from '@conclave/client/src/platform/environment.ts';
import { ClientFrameReader, decodeMemberFrame } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';

const name = 'a watcher has the base of each difference';

/**
 * Checks the frames of one SDK. A client that cannot unpack an event asks for whole values, which hides a wrong base
 * from its application. The simulated values fit into its budget, so it never has another reason to do that.
 */
export function checkDifferences(open: OpenSocket, client: string, counts: { differences: number }): OpenSocket {
  return (url, events) => {
    const received = (frame: Uint8Array): void => {
      for (const message of decodeMemberFrame(frame))
        if (message.type === 'watchPacked' && message.bases.length > 0) counts.differences++;
      events.received(frame);
    };
    const socket = open(url, { ...events, received });
    const send = (frame: Uint8Array): void => {
      const reader = new ClientFrameReader(frame);
      for (let message = reader.next(); message !== null; message = reader.next())
        if (message.type === 'watchCreate')
          assertInvariant(message.isPacked === true, name, () => `${client} has fallen back to whole values`);
      socket.send(frame);
    };
    return { send, close: () => socket.close() };
  };
}
