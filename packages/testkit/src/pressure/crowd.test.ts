import { connect } from 'node:net';
import { test } from 'node:test';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

/** More than the 511 that Node lets wait if it is told nothing, and less than Linux allows by itself (`net.core.somaxconn`). */
const count = 2_000;

// Who is turned away tries again after 1, 3 and 7 s: thousands of sessions ended by that when the member of their clients had died.
test(`${count} clients that come while a member is busy wait to be let in, none is turned away`, {
  timeout: 60_000,
}, async () => {
  await using cluster = await TestCluster.start({ members: 1 });
  const [id = 0] = cluster.ids;
  using _paused = cluster.pause(id);
  const port = Number(new URL(cluster.endpoint(id)).port);
  let connected = 0;
  const sockets = Array.from({ length: count }, () => connect({ host: '127.0.0.1', port }, () => connected++));
  try {
    await waitFor(
      () => connected === count,
      waitTimeoutMs,
      () => `${connected} are connected`,
    );
  } finally {
    for (const socket of sockets) socket.destroy();
  }
});
