// Hands out ports that no other test uses. Each process takes them from blocks of its own, and owns a block for as long
// as it listens on the block's first port.
import { createServer, type Server } from 'node:net';

const lowestPort = 12_000;
const highestPort = 32_000;
const blockPorts = 50;

const ports = freePorts();

/**
 * Returns free TCP ports on 127.0.0.1. They are below the ephemeral range (32768 and up on Linux, 49152 elsewhere), so
 * an outgoing connection cannot take a port while its member is down.
 */
export async function stablePorts(count: number): Promise<number[]> {
  const found: number[] = [];
  while (found.length < count) {
    const { done, value } = await ports.next();
    if (done === true) throw new Error(`no free port is left between ${lowestPort} and ${highestPort}`);
    found.push(value);
  }
  return found;
}

async function* freePorts(): AsyncGenerator<number, void> {
  for (let first = lowestPort; first < highestPort; first += blockPorts) {
    const claim = await listen(first);
    if (claim === null) continue;
    claim.unref();
    for (let port = first + 1; port < first + blockPorts; port++) if (await isFree(port)) yield port;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server === null) return false;
  await new Promise((resolve) => server.close(resolve));
  return true;
}

/** Returns `null` if the port is taken. */
async function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(null));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
