import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { startMember } from '@conclave/server';
// The operator's setup may have an older API than the member. This is the oldest that the SDK supports.
import { trace } from '@opentelemetry/api-1.4';
import {
  AlwaysOffSampler,
  BasicTracerProvider,
  InMemorySpanExporter,
  type ReadableSpan,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-base';

const exporter = new InMemorySpanExporter();
trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }));

async function waitForSpan(name: string): Promise<ReadableSpan> {
  return waitFor(
    async () => exporter.getFinishedSpans().find((span) => span.name === name) ?? null,
    5_000,
    () => `there is no span ${name} among ${exporter.getFinishedSpans().length}`,
  );
}

function listChildSpans(parent: ReadableSpan): string[] {
  const children = exporter
    .getFinishedSpans()
    .filter((span) => span.parentSpanContext?.spanId === parent.spanContext().spanId);
  return children.map((span) => span.name);
}

test('one trace follows a call from the SDK through a follower and the leader to the commit', async (context) => {
  const directory = temporaryDirectory();
  context.after(() => directory[Symbol.dispose]());
  const ports = await stablePorts(4);
  const members = [1, 2].map((id, index) => {
    const [client, peer] = ports.slice(index * 2);
    return { id, clientUrl: `ws://127.0.0.1:${client}`, peerUrl: `ws://127.0.0.1:${peer}` };
  });
  const running = await Promise.all(
    members.map(({ id }) =>
      startMember({ directory: join(directory.path, `${id}`), id, cluster: 'traces', members, logLevel: 'silent' }),
    ),
  );
  context.after(() => Promise.all(running.map((member) => member.stop())));
  const leader = await waitFor(
    async () => running[0]?.member.status.leader ?? null,
    10_000,
    () => 'no leader',
  );
  const follower = members.find(({ id }) => id !== leader);
  assert.ok(follower !== undefined, 'no follower');
  const unsampled = new BasicTracerProvider({ sampler: new AlwaysOffSampler() }).getTracer('test');
  await using unsampledClient = await connect({
    endpoints: [follower.clientUrl],
    preferLeader: false,
    tracer: unsampled,
  });
  await unsampledClient.put('orders/41', '1');
  const tracer = trace.getTracer('test');
  await using client = await connect({ endpoints: [follower.clientUrl], preferLeader: false, tracer });
  await client.put('orders/42', '1');
  await client.get('orders/42');
  const [put, memberPut] = [await waitForSpan('conclave put'), await waitForSpan('conclave member put')];
  assert.equal(memberPut.spanContext().traceId, put.spanContext().traceId);
  assert.equal(memberPut.parentSpanContext?.spanId, put.spanContext().spanId);
  assert.equal(memberPut.attributes['conclave.member'], follower.id);
  assert.deepEqual(listChildSpans(memberPut), ['queue', 'forward', 'commit', 'apply']);
  const memberPuts = exporter.getFinishedSpans().filter(({ name }) => name === memberPut.name);
  assert.equal(memberPuts.length, 1, 'a member created a span for an unsampled request');
  const [get, memberGet] = [await waitForSpan('conclave get'), await waitForSpan('conclave member range')];
  assert.equal(memberGet.parentSpanContext?.spanId, get.spanContext().spanId);
});
