import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ConclaveErrorCode } from '@conclave/formats';
import type { ErrorCode } from '@conclave/protocol';

/** The type makes the compiler check that this list is complete. */
const clientOnlyCodes: Readonly<Record<Exclude<ConclaveErrorCode, ErrorCode>, true>> = {
  LOCK_BUSY: true,
  LOCK_LOST: true,
  CANCELLED: true,
  CLIENT_CLOSED: true,
};

test('docs/reference/errors.md describes every client-only error code', () => {
  const text = readFileSync(join(import.meta.dirname, '../../../../docs/reference/errors.md'), 'utf8');
  const section = text.split(/^#+ /m).find((part) => part.includes('- `CANCELLED`:')) ?? '';
  const described = [...section.matchAll(/^- `(?<code>[A-Z_]+)`:/gm)].map(({ groups }) => groups?.['code']);
  assert.deepEqual(described, Object.keys(clientOnlyCodes));
});
