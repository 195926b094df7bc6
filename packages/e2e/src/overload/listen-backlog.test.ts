import { connect } from 'node:net';
import { test } from 'node:test';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

/** Above Node's default listen backlog of 511, and below the default `net.core.somaxconn` on Linux. */
const count = 2_000;

// A dropped SYN is retried after 1, 3 and 7 s. That is long enough to expire sessions when many clients fail over.
test(`the listen backlog holds ${count} connections while a member is busy`, {
  timeout: 60_000,
}, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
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
