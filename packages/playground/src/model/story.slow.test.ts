import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { DemoApplication } from './application.ts';
import { maxAdvanceMs, maxEvents } from './cluster.ts';
import type { Control } from './control.ts';
import { maxFrameMs, Player } from './player.ts';
import { steps } from './steps.ts';
import { Story } from './story.ts';

const runs = process.env['CONCLAVE_TEST_SOAK'] ? 200 : 8;
const maxWaitMs = 60_000;

async function until(story: Story, condition: () => boolean, stepMs = maxAdvanceMs): Promise<void> {
  const limitMs = story.cluster.nowMs + maxWaitMs;
  while (!condition()) {
    assert.ok(
      story.cluster.nowMs < limitMs,
      `stuck after:\n${story.cluster.events.map(({ text }) => text).join('\n')}`,
    );
    await story.advance(stepMs);
  }
}

async function wait(story: Story, ms: number): Promise<void> {
  const untilMs = story.cluster.nowMs + ms;
  await story.advance(ms % maxAdvanceMs);
  await until(story, () => story.cluster.nowMs >= untilMs - 1);
}

/** Performs every control whose name matches. */
async function press(story: Story, pattern: RegExp): Promise<void> {
  for (const control of story.cluster.controls) if (pattern.test(control.name)) story.perform(control);
  await story.advance(0);
}

test('the story is true, however long the visitor reads between its steps', async () => {
  const delayMs = fc.oneof({ weight: 4, arbitrary: fc.nat(2_500) }, { weight: 1, arbitrary: fc.nat(40_000) });
  const play = async (delays: readonly number[]): Promise<void> => {
    const story = await Story.at(0);
    const { cluster } = story;
    const [alice, bob] = cluster.applications as [DemoApplication, DemoApplication];
    const facts = [
      () => alice.state === 'holding' && bob.state === 'waiting',
      () => alice.state === 'holding' && bob.state === 'holding',
      () => alice.lastWrite === 'rejected' && (bob.guard?.fence ?? 0) > (alice.guard?.fence ?? 0),
      () => bob.state === 'holding' && cluster.leader?.term === 2,
      () => !cluster.hasMajority && cluster.leader === undefined,
      () => cluster.hasMajority && cluster.leader !== undefined,
    ];
    for (const [position, isTrue] of facts.entries()) {
      await until(story, () => story.position === position);
      const { narration } = story;
      assert.doesNotMatch(narration.title + narration.text, /undefined/);
      assert.ok(isTrue(), `"${narration.title}" is false`);
      await wait(story, delays[position] ?? 0);
      assert.ok(isTrue(), `"${narration.title}" has become false`);
      assert.deepEqual(story.narration, narration);
      if (story.next !== undefined) story.perform(story.next);
    }
    assert.deepEqual([story.position, story.phase], [steps.length - 1, 'ready']);
  };
  const delays = fc.array(delayMs, { minLength: steps.length, maxLength: steps.length });
  await fc.assert(fc.property(fc.noShrink(delays), play), { numRuns: runs });
});

for (const [failure, names, hasMajority] of [
  ['two members are down', /Kill member [12]/, false],
  ['all members are down', /Kill/, false],
  ['all links are cut', /Cut/, false],
  ['one member is down and the others are cut apart', /Kill member 1|Cut link 2–3/, false],
  ['one member is down and cut off', /Kill member 1|Cut link 1/, true],
  ['two links are cut', /Cut link .*2/, true],
] as const) {
  test(`the guide says whether there is a majority when ${failure}, and leads back to one`, async () => {
    const story = await Story.at(0);
    const { cluster } = story;
    await press(story, names);
    await wait(story, 5_000);
    assert.equal(story.narration.title, hasMajority ? 'Free play' : 'There is no majority');
    assert.equal(cluster.leader !== undefined, hasMajority);
    await until(story, () => {
      if (story.next !== undefined) story.perform(story.next);
      return cluster.leader !== undefined;
    });
    assert.equal(story.narration.title, 'Free play');
  });
}

test('after any actions in any order, the logs agree and the repaired cluster grants the lock', async () => {
  const action = fc.record({ control: fc.nat(11), delayMs: fc.oneof(fc.constant(0), fc.nat(200), fc.nat(4_000)) });
  const play = async (start: number, actions: readonly { control: number; delayMs: number }[]): Promise<void> => {
    const story = await Story.at(start);
    const { cluster } = story;
    const committed = new Map<number, string>();
    for (const { control, delayMs } of actions) {
      // A double click reaches the same button before it is redrawn.
      const button = cluster.controls[control] as Control;
      story.perform(button);
      story.perform(button);
      await wait(story, delayMs);
      for (const { commit, log } of cluster.members) {
        for (const { index, term, text } of log.filter((entry) => entry.index <= commit)) {
          assert.equal(committed.get(index) ?? `${term} ${text}`, `${term} ${text}`, `entry ${index}`);
          assert.doesNotMatch(text, /[a-z][A-Z]/, `"${text}" needs a readable name`);
          committed.set(index, `${term} ${text}`);
        }
      }
      const holders = cluster.applications.filter(({ isPaused, state }) => state === 'holding' && !isPaused);
      assert.ok(holders.length <= 1, 'two running applications hold the lock');
      assert.ok(cluster.events.length <= maxEvents && cluster.flights.length < 50, 'events or messages pile up');
    }
    await press(story, /^(Restart|Repair|Resume)/);
    await press(story, /^(Cancel|Unlock)/);
    const bob = cluster.applications[1] as DemoApplication;
    await press(story, /Lock as Bob/);
    await until(story, () => bob.state === 'holding' && bob.lastWrite !== 'pending');
    await press(story, /Write as Bob/);
    await until(story, () => bob.lastWrite === 'accepted');
  };
  const actions = fc.array(action, { maxLength: 40, size: 'max' });
  await fc.assert(fc.property(fc.nat(steps.length - 1), fc.noShrink(actions), play), { numRuns: runs });
});

test('a leader that is cut off shows its entry as uncommitted, and the next leader replaces it', async () => {
  const story = await Story.at(0);
  const { cluster } = story;
  const old = cluster.leader?.id ?? 0;
  const last = () => cluster.members[old - 1]?.log.at(-1);
  await press(story, /Write as Alice/);
  await until(story, () => last()?.text.startsWith('Alice: write') === true, 10);
  await press(story, new RegExp(`Cut link .*${old}`));
  const index = last()?.index;
  await until(story, () => (cluster.leader?.id ?? old) !== old);
  assert.equal(cluster.members[old - 1]?.commit, (index ?? 0) - 1);
  await press(story, /Repair/);
  await until(story, () => cluster.members[old - 1]?.log.find((entry) => entry.index === index)?.text === 'new leader');
});

test('an action outside the story starts free play, and the visitor can return to the same step', async () => {
  const player = new Player();
  player.goTo(2);
  await player.advance(0);
  await press(player.story as Story, /Cut link 1–2/);
  assert.deepEqual([player.story?.phase, player.story?.next], ['free', undefined]);
  player.goTo(player.story?.position ?? 0);
  await player.advance(0);
  assert.match(player.story?.next?.name ?? '', /^Kill member/);
});

test('no cluster time passes while the player is paused, and little after an hour in a hidden tab', async () => {
  const player = new Player();
  await player.advance(0);
  const startMs = player.story?.cluster.nowMs ?? 0;
  player.isPaused = true;
  await player.advance(16);
  assert.equal(player.story?.cluster.nowMs, startMs);
  player.isPaused = false;
  await player.advance(3_600_000);
  assert.equal(player.story?.cluster.nowMs, startMs + maxFrameMs * player.speed);
});

test('a device that draws two frames per second fast-forwards as quickly as any other', async () => {
  const player = new Player();
  await player.advance(0);
  const story = player.story as Story;
  const startMs = story.cluster.nowMs;
  story.perform(story.next as Control);
  await player.advance(500);
  assert.equal(story.cluster.nowMs, startMs + 1_000);
});
