import type { VNode } from 'preact';
import type { Player } from '../model/player.ts';
import { steps } from '../model/steps.ts';
import type { Story } from '../model/story.ts';
import { Button } from './button.tsx';
import { Logs } from './logs.tsx';
import { Stage } from './stage.tsx';

interface Props {
  readonly player: Player;
  readonly story: Story;
}

const slowdowns = [20, 5, 1];

export function Playground({ player, showsLogs, story }: Props & { readonly showsLogs: boolean }): VNode {
  const { events, members } = story.cluster;
  return (
    <div class="conclave-playground">
      <div class="panel">
        <Guide player={player} story={story} />
        <Stage story={story} />
        <Clock player={player} story={story} />
      </div>
      {showsLogs && (
        <div class="panel logs">
          <Logs members={members} />
          <div class="events" role="log" aria-label="What happened" tabIndex={0}>
            {events.map(({ atMs, id, text }) => (
              <p key={id}>
                <span>{seconds(atMs)}</span> {text}
              </p>
            ))}
          </div>
        </div>
      )}
    </div>
  );
}

function Guide({ player, story }: Props): VNode {
  const { narration, next, phase, position } = story;
  const canReturn = phase === 'free' && position < steps.length - 1;
  const running = player.isPaused ? 'Time is stopped' : player.isFastForwarding ? 'Fast-forwarding…' : 'Watch…';
  const proceed = (button: Element): void => {
    revealPanel(button);
    if (next === undefined) return player.goTo(canReturn ? position : 0);
    story.perform(next);
    player.isPaused = false;
  };
  return (
    <section class="guide" aria-label="Story">
      <div aria-live="polite">
        <strong>{narration.title}</strong>
        <p>{narration.text}</p>
      </div>
      <div class="row">
        <Button emphasis="primary" isEnabled={phase !== 'running'} onClick={proceed}>
          {phase === 'running' ? running : (next?.name ?? (canReturn ? 'Return to the story' : 'Start over'))}
        </Button>
        {phase !== 'free' && (
          <span>
            {position + 1} of {steps.length}
          </span>
        )}
      </div>
    </section>
  );
}

/** On a phone, the guide can be in view while the cluster that it describes is not. */
function revealPanel(button: Element): void {
  const behavior = matchMedia('(prefers-reduced-motion)').matches ? 'instant' : 'smooth';
  button.closest('.panel')?.scrollIntoView({ behavior, block: 'nearest' });
}

function Clock({ player, story }: Props): VNode {
  return (
    <div class="row clock">
      <Button onClick={() => player.goTo(0)}>Reset</Button>
      <Button onClick={() => (player.isPaused = !player.isPaused)}>
        {player.isPaused ? 'Start time' : 'Stop time'}
      </Button>
      <select aria-label="Speed" onChange={({ currentTarget }) => (player.speed = Number(currentTarget.value))}>
        {slowdowns.map((slowdown) => (
          <option key={slowdown} value={1 / slowdown} selected={player.speed === 1 / slowdown}>
            {slowdown === 1 ? 'Real time' : `${slowdown}× slower`}
          </option>
        ))}
      </select>
      <span>{seconds(story.cluster.nowMs)}</span>
    </div>
  );
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
