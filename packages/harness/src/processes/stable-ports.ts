import { createServer } from 'node:net';

const lowestPort = 12_000;
const highestPort = 32_000;
const maxAttempts = 1_000;

/**
 * Returns free TCP ports on 127.0.0.1. They are below the ephemeral range (32768 and up on Linux, 49152 elsewhere), so
 * an outgoing connection cannot take a port while its member is down.
 */
export async function stablePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  for (let attempt = 0; attempt < maxAttempts && ports.size < count; attempt++) {
    const port = lowestPort + Math.floor(Math.random() * (highestPort - lowestPort));
    if (!ports.has(port) && (await isFree(port))) ports.add(port);
  }
  if (ports.size < count) throw new Error(`could not find ${count} free ports in ${maxAttempts} attempts`);
  return [...ports];
}

async function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
