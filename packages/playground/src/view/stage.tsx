import type { VNode } from 'preact';
import type { DemoApplication } from '../model/application.ts';
import { links } from '../model/cluster.ts';
import type { Story } from '../model/story.ts';
import { ControlButton } from './button.tsx';

/** Positions in percent of the stage. The lines of an application end at the top of its card, below the stage. */
const places: Readonly<Record<number | string, readonly [number, number]>> = {
  1: [50, 22],
  2: [18, 66],
  3: [82, 66],
  Alice: [33, 100],
  Bob: [67, 100],
};

function lineBetween(from: number | string, to: number | string): Record<'x1' | 'y1' | 'x2' | 'y2', string> {
  const [[x1, y1] = [], [x2, y2] = []] = [places[from], places[to]];
  return { x1: `${x1}%`, y1: `${y1}%`, x2: `${x2}%`, y2: `${y2}%` };
}

/** Returns the style that puts an element on the line between two places. `progress` is 0 at `from` and 1 at `to`. */
function along(from: number | string, to: number | string, progress: number): Record<string, string | number> {
  const { x1, x2, y1, y2 } = lineBetween(from, to);
  return { '--x1': x1, '--y1': y1, '--x2': x2, '--y2': y2, '--progress': progress };
}

/** The members, the applications, and the messages between them. */
export function Stage({ story }: { readonly story: Story }): VNode {
  const { cluster } = story;
  // Messages would only flicker during a fast-forward.
  const flights = story.isWaiting ? [] : cluster.flights;
  return (
    <>
      <div class="stage">
        <svg aria-hidden="true">
          {links.map((link) => (
            <line key={link} class={cluster.isCut(link) ? 'cut' : ''} {...lineBetween(...link)} />
          ))}
          {cluster.applications.flatMap(({ name, process }) =>
            process.connections
              .filter(({ isClosed }) => !isClosed)
              .map(({ memberId }, i) => <line key={name + i} class="connection" {...lineBetween(name, memberId)} />),
          )}
        </svg>
        {cluster.members.map(({ id, role, term, timer }) => (
          <div key={id} class={`member ${role}`} style={{ ...along(id, id, 0), '--timer': timer }}>
            <span>Member {id}</span>
            <strong>{role}</strong>
            <span>term {term}</span>
            <ControlButton story={story} control={cluster.power(id)} />
          </div>
        ))}
        {links.map((link) => (
          <div key={link} class={`link link-${link.join('-')}`} style={along(...link, 0.5)}>
            <ControlButton story={story} control={cluster.link(link)} />
          </div>
        ))}
        {!cluster.hasMajority && <strong class="outage">No majority</strong>}
        <div aria-hidden="true">
          {flights.map(({ arrivesMs, from, kind, sentMs, text, to }, i) => (
            <span
              key={i}
              class={`flight ${kind}`}
              style={along(from, to, (cluster.nowMs - sentMs) / (arrivesMs - sentMs))}
            >
              {text}
            </span>
          ))}
        </div>
      </div>
      <div class="applications">
        {cluster.applications.map((application) => (
          <div key={application.name} class={`application ${application.isPaused ? 'paused' : application.state}`}>
            <strong>{application.name}</strong>
            <span class={`write ${application.lastWrite}`}>
              {application.lastWrite && `Write ${application.lastWrite}`}
            </span>
            <p>{describe(application)}</p>
            <div class="controls">
              <ControlButton story={story} control={application.lock} />
              <ControlButton story={story} control={application.write} />
              <ControlButton story={story} control={application.pause} />
            </div>
          </div>
        ))}
      </div>
    </>
  );
}

function describe({ guard, isPaused, state }: DemoApplication): string {
  if (isPaused) return state === 'holding' ? `Paused with fence ${guard?.fence}` : 'Paused';
  if (state === 'holding') return `Holds the lock, fence ${guard?.fence}`;
  if (state === 'lost') return `Lost the lock, fence ${guard?.fence}`;
  return state === 'waiting' ? 'Waits for the lock' : 'Has no lock';
}
