import { cpSync } from 'node:fs';
import { test } from 'node:test';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';

test("a member started on a copy of a running member's directory is rejected, and both sides log why", {
  timeout: 120_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const leader = await cluster.leader();
  const [original = 0] = await cluster.followers();
  await cluster.ready(original);
  await cluster.kill(original);
  const directory = cluster.directoryOf(original);
  const copy = `${directory}-copy`;
  cpSync(directory, copy, { recursive: true, filter: (path) => !path.endsWith('.sock') });
  cluster.run(original);
  await cluster.ready(original);

  const [clientPort, peerPort] = await stablePorts(2);
  const ports = ['--listen', `127.0.0.1:${clientPort}`, '--listen-peer', `127.0.0.1:${peerPort}`];
  const command = cluster.commandOf(original).map((argument) => (argument === directory ? copy : argument));
  await using duplicate = conclave([...command, ...ports]);
  const problem = new RegExp(`another process already runs as member ${original}: was its data directory copied`);
  await Promise.all([duplicate.line(problem, waitTimeoutMs), cluster.member(leader).line(problem, waitTimeoutMs)]);
  await cluster.ready(original);
});
