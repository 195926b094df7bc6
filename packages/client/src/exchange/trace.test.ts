import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trace } from '@opentelemetry/api';
import { Harness } from '../../testing/harness.ts';
import type { Span, Tracer } from '../platform/environment.ts';

interface RecordedSpan {
  readonly name: string;
  readonly attributes: Record<string, unknown>;
  readonly events: string[];
  status: number | null;
  ends: number;
}

function createRecorder(): { readonly tracer: Tracer; readonly spans: RecordedSpan[] } {
  const spans: RecordedSpan[] = [];
  const startSpan: Tracer['startSpan'] = (name, { attributes = {} } = {}) => {
    const recorded: RecordedSpan = { name, attributes: { ...attributes }, events: [], status: null, ends: 0 };
    spans.push(recorded);
    const span: Span = {
      spanContext: () => ({ traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), traceFlags: 1 }),
      setAttributes: (more) => Object.assign(recorded.attributes, more),
      addEvent: (event) => recorded.events.push(event),
      setStatus: ({ code }) => {
        recorded.status = code;
      },
      end: () => {
        recorded.ends++;
      },
    };
    return span;
  };
  return { tracer: { startSpan }, spans };
}

test('each request is one span with its kind, session and sequence number, and ends once', async (context) => {
  const harness = await Harness.start(context);
  const { spans, tracer } = createRecorder();
  const { client } = await harness.client({ tracer });
  await client.put('orders/42', '1');
  await assert.rejects(client.get('x'.repeat(5_000)), { code: 'TOO_LARGE' });
  const session = await client.session();
  await assert.rejects(client.get('k', { timeoutMs: 0 }), { code: 'DEADLINE_EXCEEDED' });
  const put = spans.find(({ name }) => name === 'conclave put');
  assert.deepEqual(
    [put?.attributes['conclave.request'], put?.events, put?.status, put?.ends],
    ['put orders/42', ['sent'], null, 1],
  );
  assert.equal(put?.attributes['conclave.sequence'], 1);
  assert.equal(typeof put?.attributes['conclave.session'], 'number');
  const late = spans.filter(({ name, status }) => name === 'conclave get' && status !== null);
  assert.deepEqual(
    late.map(({ attributes, ends, status }) => [attributes['conclave.code'], status, ends]),
    [['DEADLINE_EXCEEDED', 2, 1]],
  );
  await session.close();
  assert.deepEqual(
    spans.filter(({ ends }) => ends !== 1).map(({ name }) => name),
    [],
  );
});

test('a real OpenTelemetry tracer is accepted', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ tracer: trace.getTracer('test') });
  assert.equal((await client.put('k', 'v')).ok, true);
});
