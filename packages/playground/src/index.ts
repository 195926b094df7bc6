import { h, render } from 'preact';
import { Player } from './model/player.ts';
import { Playground } from './view/playground.tsx';
import './view/playground.css';
import './view/stage.css';
import './view/logs.css';

/** Starts the playground in `element`. Returns a function that stops and removes it. */
export function mountPlayground(element: HTMLElement, { showsLogs }: { showsLogs: boolean }): () => void {
  const player = new Player();
  let isMounted = true;
  const drawFrames = async (): Promise<void> => {
    for (let lastMs = performance.now(); ;) {
      const nowMs = await new Promise(requestAnimationFrame);
      const isDue = player.story === null || isInView(element);
      // The loop outlives an error in the cluster, so that the visitor can still reset it.
      if (isDue) await player.advance(nowMs - lastMs).catch(reportError);
      lastMs = nowMs;
      if (!isMounted) return;
      const { story } = player;
      if (isDue && story !== null) render(h(Playground, { player, story, showsLogs }), element);
    }
  };
  void drawFrames();
  return () => {
    isMounted = false;
    render(null, element);
  };
}

function isInView(element: HTMLElement): boolean {
  const { bottom, top } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}
