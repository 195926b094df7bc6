import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { crc32 } from 'node:zlib';
import { index, member } from '../../testing/conformance/fixtures.ts';
import { AnchorFile, createAnchor, decodeSlot, encodeSlot } from './anchor.ts';
import type { VotingState } from './voting-state.ts';

const owner = { clusterId: 'anchor', memberId: member(7), storeUuid: '01234567-89ab-4cde-8f01-23456789abcd' };
const votingState = (term: number, at: number, vote: number | null = null): VotingState => ({
  term: term as never,
  vote: vote === null ? null : member(vote),
  acknowledged: { term: term as never, index: index(at) },
});

async function newAnchor(context: TestContext): Promise<{ path: string; open: () => Promise<AnchorFile> }> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-anchor-'));
  const path = join(directory, 'anchor');
  await createAnchor(path, owner);
  const opened: AnchorFile[] = [];
  context.after(async () => {
    await Promise.all(opened.map(async (anchor) => anchor.close()));
    await rm(directory, { recursive: true });
  });
  const open = async (): Promise<AnchorFile> => {
    const anchor = await AnchorFile.open(path);
    opened.push(anchor);
    return anchor;
  };
  return { path, open };
}

test('reopening returns the last write', async (context) => {
  const { open } = await newAnchor(context);
  const anchor = await open();
  for (let i = 1; i <= 5; i++) await anchor.write(votingState(1, i, 3));
  const { newest } = await open();
  assert.deepEqual(newest.votingState, votingState(1, 5, 3));
  assert.deepEqual([newest.clusterId, newest.memberId, newest.storeUuid], Object.values(owner));
});

test('only a change of term or vote is synced at once', async (context) => {
  const { open } = await newAnchor(context);
  const anchor = await open();
  await anchor.write(votingState(1, 1));
  assert.equal(anchor.dirty, false, 'term');
  await anchor.write(votingState(1, 1, 2));
  assert.equal(anchor.dirty, false, 'vote');
  await anchor.write(votingState(1, 2, 2));
  assert.equal(anchor.dirty, true, 'acknowledged only');
});

test('writes without a sync never touch the slot that was synced last', async (context) => {
  const { path, open } = await newAnchor(context);
  const anchor = await open();
  for (let term = 1; term < 6; term++) {
    await anchor.write(votingState(term, term));
    const synced = slots(await readFile(path));
    for (let i = 1; i < 4; i++) await anchor.write(votingState(term, term + i));
    const now = slots(await readFile(path));
    const kept = now.filter((slot, which) => slot?.sequence === synced[which]?.sequence);
    assert.deepEqual(
      kept.map((slot) => slot?.votingState),
      [votingState(term, term)],
    );
  }
});

test('a flipped byte in the newer slot falls back to the older slot', async (context) => {
  const { path, open } = await newAnchor(context);
  const anchor = await open();
  await anchor.write(votingState(1, 1));
  await anchor.write(votingState(2, 2));
  const pristine = await readFile(path);
  const newer = slots(pristine)[0]?.votingState.term === 2 ? 0 : 4096;
  for (let at = 0; at < 512; at += 9) {
    const damaged = Buffer.from(pristine);
    damaged[newer + at]! ^= 1;
    await writeFile(path, damaged);
    const again = await open();
    assert.deepEqual(again.newest.votingState, votingState(1, 1), `byte ${at}`);
  }
});

test('a slot is 512 bytes and fits the longest cluster ID', () => {
  const slot = {
    ...owner,
    clusterId: 'c'.repeat(64),
    sequence: 2 ** 53 - 1,
    votingState: votingState(2 ** 53 - 1, 2 ** 53 - 1, 2 ** 32 - 1),
  };
  const bytes = encodeSlot(slot);
  assert.equal(bytes.length, 512);
  assert.deepEqual(decodeSlot(bytes), slot);
});

test('a torn or blank slot is ignored, but an unknown format is rejected', () => {
  const bytes = encodeSlot({ ...owner, sequence: 1, votingState: votingState(1, 1) });
  assert.deepEqual(decodeSlot(bytes)?.sequence, 1);
  assert.equal(decodeSlot(bytes.subarray(0, 511)), null);
  assert.equal(decodeSlot(Buffer.alloc(512)), null);
  bytes[4] = 2;
  bytes.writeUInt32BE(crc32(bytes.subarray(0, 508)), 508);
  assert.throws(() => decodeSlot(bytes), { code: 'unknown-format' });
});

function slots(file: Buffer): ReturnType<typeof decodeSlot>[] {
  return [0, 4096].map((offset) => decodeSlot(file.subarray(offset, offset + 512)));
}
