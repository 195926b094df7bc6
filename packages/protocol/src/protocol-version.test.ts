import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { errorCodes } from '@conclave/formats';
import { clusterQuotas } from './cluster-quotas.ts';
import { EntryPayload } from './command.ts';
import { limits, wireLimits } from './limits.ts';
import { ClientMessage, MemberMessage } from './messages/message.ts';
import { RevisionEvents } from './messages/watches.ts';
import { Operation, Result } from './operations/operation.ts';
import { minProtocolVersion, negotiateVersion, protocolVersion } from './protocol-version.ts';
import type { Struct } from './schema/composites.ts';
import { StatsQuery, StatsResult, StatsUpdate } from './stats.ts';

const history = [
  ...readFileSync(join(import.meta.dirname, 'protocol-version.ts'), 'utf8').matchAll(
    /^\/\/ (\d+) ([0-9a-f]{16}) (.+)$/gm,
  ),
].map(([, version, hash]) => ({ version: Number(version), hash }));

test('the history lists every version once, in order', () => {
  assert.deepEqual(
    history.map(({ version }) => version),
    Array.from({ length: protocolVersion }, (_, i) => i + 1),
  );
  assert.ok(minProtocolVersion >= 1 && minProtocolVersion <= protocolVersion);
});

test('the schema hash matches the current version', () => {
  const roots = [ClientMessage, MemberMessage, Operation, Result, RevisionEvents, EntryPayload];
  const contract = JSON.stringify([roots, StatsQuery, StatsResult, StatsUpdate, limits, clusterQuotas, wireLimits]);
  const hash = createHash('sha256').update(contract).digest('hex').slice(0, 16);
  assert.equal(history.at(-1)?.hash, hash, `the schema hash is now ${hash}: update the history in protocol-version.ts`);
});

test('the variants of each union share one property, and have distinct names and tags', () => {
  const roots = [ClientMessage, MemberMessage, Operation, Result, RevisionEvents, EntryPayload];
  JSON.stringify([roots, StatsQuery, StatsResult, StatsUpdate], (_, value: unknown) => {
    const variants = (value as { readonly variants?: readonly Struct[] } | null)?.variants ?? [];
    const tags = variants.map(({ shape }) => shape.tag!);
    assert.ok(tags.every(({ property }) => property === tags[0]!.property));
    for (const part of ['name', 'number'] as const)
      assert.equal(new Set(tags.map((tag) => tag[part])).size, tags.length, JSON.stringify(tags));
    return value;
  });
});

test('error numbers are unique', () => {
  const numbers = Object.values(errorCodes).map(({ number }) => number);
  assert.equal(new Set<number>(numbers).size, numbers.length);
});

test('negotiation picks the highest common version', () => {
  assert.equal(negotiateVersion(1, 1), 1);
  assert.equal(negotiateVersion(1, 900), protocolVersion);
  assert.throws(() => negotiateVersion(protocolVersion + 1, 900), { code: 'UNSUPPORTED_VERSION' });
  assert.throws(() => negotiateVersion(0, 0), { code: 'UNSUPPORTED_VERSION' });
});
