import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { parseTrace, type SystemCall } from './system-calls.ts';

const puts = 25;
const waitTimeoutMs = 30_000;

test('an fdatasync of the log completes between reading a put and writing its response', {
  skip: requires('strace', 'linux'),
  timeout: 60_000,
}, async () => {
  using directory = temporaryDirectory();
  const [clientPort = 0, peerPort = 0] = await stablePorts(2);
  const member = `1=ws://127.0.0.1:${clientPort},ws://127.0.0.1:${peerPort}`;
  const data = join(directory.path, 'member');
  const server = ['server', '--data', data, '--id', '1', '--cluster', 'traced', '--member', member];
  const trace = join(directory.path, 'trace');
  const traced = ['-f', '-yy', '-s', '0', '-e', 'trace=fdatasync,read,write,writev,sendto,sendmsg', '-o', trace];
  {
    await using child = new Child([...traced, process.execPath, ...conclaveArguments(server)], {
      program: programPath('strace') ?? '',
    });
    await child.line(/member is running/, waitTimeoutMs);
    await using client = await connect({
      endpoints: [`ws://127.0.0.1:${clientPort}`],
      identity: 'idempotency-key',
      timeoutMs: waitTimeoutMs,
    });
    for (let put = 0; put < puts; put++) await client.put(`k${put}`, 'v');
    await client.close();
    child.signal('SIGTERM');
    await child.waitForExit(waitTimeoutMs);
  }
  const calls = parseTrace(readFileSync(trace, 'utf8'));
  const responses = findResponses(calls, clientPort, join(data, 'log/')).slice(-puts);
  assert.equal(responses.length, puts, 'the trace must have a response for every put');
  assert.deepEqual(
    responses.filter(({ synced }) => !synced).map(({ line }) => line),
    [],
  );
});

/** Size of a masked close frame with a status code. Every request is larger. */
const closeFrameBytes = 8;
/** Size of a masked pong. Pongs can arrive at any time and are ignored. */
const pongFrameBytes = 14;

/**
 * Finds the response to each request. `synced` is true if an fdatasync of the log started and finished in between.
 *
 * The client has one request in flight, so the response is the last write before the next read. Earlier writes are
 * pushed updates, such as new member addresses. The result also includes the handshake, which precedes the puts.
 */
function findResponses(
  calls: readonly SystemCall[],
  clientPort: number,
  log: string,
): { readonly line: string; readonly synced: boolean }[] {
  const isClientSocket = ({ target }: SystemCall): boolean => target.includes(`127.0.0.1:${clientPort}->`);
  const reads = calls.filter(
    (call) => call.name === 'read' && call.result > 0 && isClientSocket(call) && call.result !== pongFrameBytes,
  );
  const requests = reads.filter(({ result }) => result > closeFrameBytes);
  const syncs = calls.filter((call) => call.name === 'fdatasync' && call.result === 0 && call.target.startsWith(log));
  const writes = calls.filter((call) => /^(?:write|send)/.test(call.name) && isClientSocket(call));
  return requests.flatMap((request) => {
    const next = reads.find(({ began }) => began > request.finished)?.began ?? Number.POSITIVE_INFINITY;
    const response = writes.findLast(({ began }) => began > request.finished && began < next);
    if (response === undefined) return [];
    const synced = syncs.some(({ began, finished }) => began > request.finished && finished < response.began);
    return [{ line: response.line, synced }];
  });
}
