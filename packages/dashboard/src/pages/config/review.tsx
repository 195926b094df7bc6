import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatCountOf } from '../../design/format.ts';

/** The parts of a `Diff`. The details below it only repeat them. */
const unseenPieces = '.changes > pre [data-change]:not([data-seen])';
const undrawnRows = '.changes > [data-more]';
/** The height of the bar that covers the bottom of the dialog. */
const barPx = 56;
/** Rounding keeps some elements just below 1. */
const threshold = 0.98;

export interface ReviewProps {
  /** Called with whether every change has been in view. */
  readonly onSeen: (isComplete: boolean) => void;
  /** Any number of `Diff`s. Give the review another `key` when they change. */
  readonly children: ComponentChildren;
}

/** Shows differences in a dialog at their full length, and leads to those that have not been in view. */
export function Review({ children, onSeen }: ReviewProps): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const [unseen, setUnseen] = useState(0);
  useLayoutEffect(() => {
    const review = element.current!;
    const report = (): void => {
      const count = countUnseen(review);
      setUnseen(count);
      onSeen(count === 0);
    };
    const onIntersect = (entries: readonly IntersectionObserverEntry[]): void => {
      for (const { target } of entries.filter(({ intersectionRatio }) => intersectionRatio >= threshold)) {
        target.toggleAttribute('data-seen', true);
        sight.unobserve(target);
      }
      report();
    };
    const options = { root: review.closest('dialog'), rootMargin: `0px 0px -${barPx}px 0px`, threshold };
    const sight = new IntersectionObserver(onIntersect, options);
    const observe = (): void => {
      for (const piece of review.querySelectorAll(unseenPieces)) sight.observe(piece);
      report();
    };
    const growth = new MutationObserver(observe);
    growth.observe(review, { childList: true, subtree: true });
    observe();
    return () => {
      for (const observer of [sight, growth]) observer.disconnect();
    };
  }, []);
  const showNext = (): void => {
    element.current?.querySelector(`${unseenPieces}, ${undrawnRows}`)?.scrollIntoView({ block: 'start' });
  };
  return (
    <>
      {/* The dialog would otherwise scroll to its first control, past the changes. */}
      <span class="visually-hidden" tabIndex={-1} autofocus>
        Changes
      </span>
      <div ref={element} class="review stack">
        {children}
      </div>
      {unseen === 0 ? null : (
        <div class="review-bar">
          <span>{formatCountOf(unseen, 'change')} left to see</span>
          <button type="button" class="button" onClick={showNext}>
            Show the next
          </button>
        </div>
      )}
    </>
  );
}

function countUnseen(review: Element): number {
  let count = 0;
  for (const diff of review.querySelectorAll('.changes')) {
    count += new Set(Array.from(diff.querySelectorAll<HTMLElement>(unseenPieces), ({ dataset }) => dataset['change']))
      .size;
    count += Number(diff.querySelector<HTMLElement>(undrawnRows)?.dataset['more'] ?? 0);
  }
  return count;
}
