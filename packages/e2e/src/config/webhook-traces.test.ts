import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import http from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { post } from '@conclave/server/webhook';
import { type Context, type ContextManager, ROOT_CONTEXT } from '@opentelemetry/api';
import * as older from '@opentelemetry/api-1.4';
import { BasicTracerProvider } from '@opentelemetry/sdk-trace-base';

test('instrumentation of sockets and HTTP records nothing of a request to a webhook', async (testContext) => {
  const storage = new AsyncLocalStorage<Context>();
  const manager: ContextManager = {
    active: () => storage.getStore() ?? ROOT_CONTEXT,
    with: (active, run, self, ...args) => storage.run(active, () => run.apply(self, args)),
    bind: (_, target) => target,
    enable: () => manager,
    disable: () => manager,
  };
  // The member must respect the operator's setup even if that has an older API than its own.
  older.context.setGlobalContextManager(manager);
  testContext.after(() => older.context.disable());
  await using receiver = await WebhookReceiver.start();

  const tracer = new BasicTracerProvider().getTracer('test');
  const isRecorded: Record<string, boolean> = {};
  const startSpan = (_: unknown, channel: string | symbol): void => {
    isRecorded[String(channel)] = tracer.startSpan('request', {}, manager.active()).isRecording();
  };
  for (const channel of ['net.client.socket', 'http.client.request.start']) {
    subscribe(channel, startSpan);
    testContext.after(() => unsubscribe(channel, startSpan));
  }
  await post(receiver.webhook, { id: 'a', body: '{"type":"webhook.test"}' });
  assert.deepEqual(isRecorded, { 'net.client.socket': false, 'http.client.request.start': false });
  assert.ok(tracer.startSpan('other').isRecording(), 'other spans are recorded');
});

test('a tracer that patches `http.request` never sees the URL of a webhook', async (testContext) => {
  await using receiver = await WebhookReceiver.start();
  const { mock } = testContext.mock.method(http, 'request');
  syncBuiltinESMExports();
  testContext.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  const { status } = await post(receiver.webhook, { id: 'a', body: '{"type":"webhook.test"}' });
  assert.deepEqual([status, mock.callCount()], [200, 0]);
});
