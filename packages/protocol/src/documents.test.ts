import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { definitions, findName } from '../testing/definitions.ts';
import { errorsDocument, protocolDocument, regenerate } from '../testing/documents.ts';
import { ClientMessage, MemberMessage } from './messages/message.ts';
import { Operation, Result } from './operations/operation.ts';

const protocol = readFileSync(protocolDocument, 'utf8');
const hint = 'run `npm run regenerate -- --write` in packages/protocol';

test('docs/internals/protocol.md matches the definitions and limits', () => {
  assert.equal(protocol, regenerate(protocol), hint);
  assert.match(protocol, /generated: limits\.ts/);
});

test('docs/internals/protocol.md covers every definition, message, operation and result', () => {
  const variants = [ClientMessage, MemberMessage, Operation, Result].flatMap(({ shape }) =>
    shape.kind === 'union' ? shape.variants : assert.fail(),
  );
  const names = [...definitions.map(({ name }) => name), ...variants.map(findName)];
  const missing = names.filter((name) => !protocol.includes(`#### ${name}\n`));
  assert.deepEqual(missing, []);
});

test('docs/reference/errors.md matches the error codes', () => {
  const errors = readFileSync(errorsDocument, 'utf8');
  assert.equal(errors, regenerate(errors), hint);
  assert.match(errors, /generated: error\.ts/);
});

test('a manual edit of a generated section is detected', () => {
  const edited = protocol.replace('1. `minVersion`', '2. `minVersion`');
  assert.notEqual(regenerate(edited), edited);
});
