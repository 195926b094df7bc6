// Each stand-in accepts only what its chat documents. None of them is the real service.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { formatBody } from '@conclave/config-server/src/webhooks/events.ts';
import { z } from 'zod';
import { post } from './post.ts';

const textBlock = z.object({ type: z.literal('TextBlock'), text: z.string(), wrap: z.literal(true) });
const attachment = z.object({
  contentType: z.literal('application/vnd.microsoft.card.adaptive'),
  content: z.object({ type: z.literal('AdaptiveCard'), version: z.string(), body: z.tuple([textBlock]) }),
});
const url = 'https://conclave.example/#/config?key=a&show=release';
const mattermostPath = `/chat/hooks/${'a1'.repeat(13)}`;

/** Each schema returns the text that the chat shows. */
const chats = {
  Mattermost: {
    path: mattermostPath,
    link: `[Review](${url})`,
    schema: z.object({ type: z.string().startsWith('custom_').optional(), text: z.string() }).transform((m) => m.text),
  },
  'Google Chat': {
    path: '/v1/spaces/AAAA-b/messages?key=k&token=t',
    link: `<${url}|Review>`,
    schema: z.strictObject({ text: z.string().max(4_096) }).transform(({ text }) => text),
  },
  Discord: {
    path: '/api/webhooks/123/a-b_c?thread_id=4',
    link: `[Review](${url})`,
    schema: z
      .object({ content: z.string().min(1).max(2_000), allowed_mentions: z.object({ parse: z.tuple([]) }) })
      .transform(({ content }) => content),
  },
  Teams: {
    path: '/powerautomate/automations/direct/workflows/0f/triggers/manual/paths/invoke?api-version=1&sig=s',
    link: `[Review](${url})`,
    schema: z
      .object({ type: z.literal('message'), attachments: z.tuple([attachment]) })
      .transform(({ attachments }) => attachments[0].content.body[0].text),
  },
};

function bodyOf(summary: string, page = 'config?key=a&show=release'): string {
  const event = { type: 'release.proposed', identity: '1', time: new Date(0), summary, page, data: {} } as const;
  return formatBody(event, 'orders', 'https://conclave.example');
}

/** Returns the JSON that arrives at `path`. */
async function receive(path: string, body: string, secret?: string): Promise<unknown> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'conclave-chat-'));
  const [urlFile, secretFile] = [join(directory.path, 'url'), join(directory.path, 'secret')];
  let received: unknown;
  const server = createServer((request, response) => {
    received = json(request).finally(() => response.end());
  });
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    writeFileSync(urlFile, `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
    writeFileSync(secretFile, secret ?? '');
    await post({ urlFile, ...(secret !== undefined && { secretFile }) }, { id: 'a', body });
    return await received;
  } finally {
    server.close();
  }
}

for (const [name, { link, path, schema }] of Object.entries(chats)) {
  test(`${name} accepts an event of any length, whose reason cannot mention people or disguise a link`, async () => {
    const show = async (body: string): Promise<string> => schema.parse(await receive(path, body));
    assert.equal(await show(bodyOf('ann@acme.example: Q&A')), `[orders] ann@acme.example: Q&A ${link}`);
    assert.equal(await show('{"type":"webhook.test","text":"No link."}'), 'No link.');
    assert.ok((await show(bodyOf('<@'.repeat(5_000)))).endsWith(link), 'a long reason displaced the link');
    assert.equal(await show(bodyOf('Long key.', 'k'.repeat(5_000))), '[orders] Long key.');
    const hostile = await show(
      bodyOf('@all a.@here &#64;all <users/all> [Review](https://e.example) <https://e|Review>'),
    );
    assert.doesNotMatch(hostile.replace(link, ''), /@\w|&#|[<>]|\]\(/);
  });

  test(`${name} is recognized if its path ends with a slash`, async () => {
    const received = await receive(path.replace(/\?|$/, '/$&'), bodyOf('a'));
    assert.equal(schema.parse(received), `[orders] a ${link}`);
  });
}

test('Slack, a program, and any receiver with a secret get the whole event', async () => {
  const body = bodyOf('a');
  for (const path of ['/services/T0/B0/x', '/hooks/conclave', '/api/webhooks/123/a/slack'])
    assert.deepEqual(await receive(path, body), JSON.parse(body));
  assert.deepEqual(await receive(mattermostPath, body, `whsec_${'A'.repeat(32)}`), JSON.parse(body));
});
