// Finds the dashboard's views by following its links and using its controls.
import type { Locator } from 'playwright-core';
import { controlSelector, type Outline, type Tab } from './tab.ts';

export interface Crawl {
  readonly visited: readonly Outline[];
  /** A few of the visited views, which together have every part of every page. */
  readonly views: readonly Outline[];
  /** What the tab showed after each use of a control. */
  readonly choices: readonly Outline[];
}

/** Items differ in their state, so the crawl follows several links of a kind. */
const maxOfAKind = 8;

export function parseHash(hash: string): { readonly page: string; readonly query: URLSearchParams } {
  const [page = '', search] = hash.slice(2).split('?');
  return { page, query: new URLSearchParams(search) };
}

/** Names a view by its page, its tab and its other parameters' names. */
export function kindOf(hash: string): string {
  const { page, query } = parseHash(hash);
  return [page, ...[...query].map(([name, value]) => (name === 'show' ? value : name)).toSorted()].join('-');
}

/** A busy machine makes a client slow for a moment, so the table of slow clients comes and goes. */
export function isLasting(hash: string, controlType: string): boolean {
  return controlType !== 'sort' || !hash.includes('filter=slow');
}

export async function crawl(tab: Tab): Promise<Crawl> {
  const [visited, choices]: [Outline[], Outline[]] = [[], []];
  const counts = new Map<string, number>();
  const take = (what: string, limit = 1): boolean => {
    counts.set(what, (counts.get(what) ?? 0) + 1);
    return (counts.get(what) ?? 0) <= limit;
  };
  const links: string[] = [];
  /** Records what the tab shows, and uses each control that is new. */
  const explore = async (view: Outline): Promise<void> => {
    const { page } = parseHash(view.hash);
    const targets = view.links.map((link) => [link, withoutInherited(link, view.hash)] as const);
    for (const [link, target] of targets) if (take(target) && take(kindOf(target), maxOfAKind)) links.push(link);
    visited.push(view);
    for (const [index, { group, state, text, type }] of view.controls.entries()) {
      if (!isLasting(view.hash, type)) continue;
      // One column stands for its table. The sections of an item depend on its state, so each item's are opened.
      const owner = group === 'Section' ? view.hash.replace(/&show=\w+/, '') : page;
      const isUnused = take(`${owner} uses ${type} ${group} ${type === 'sort' ? '' : text}`);
      if (!isUnused || (type === 'segment' && state === 'true')) continue;
      if (shown !== view) await tab.show(view.hash);
      shown = await use(tab, tab.page.locator(controlSelector).nth(index), type);
      choices.push(shown);
      if (type === 'segment') await explore(shown);
    }
  };
  let shown = await tab.show('#/overview');
  await explore(shown);
  for (const link of links) {
    shown = await tab.show(link);
    await explore(shown);
  }
  return { visited, views: cover(visited), choices };
}

/** Picks the view with the most parts that are still missing, until none is. */
function cover(visited: readonly Outline[]): Outline[] {
  const [picked, covered] = [[] as Outline[], new Set<string>()];
  const missingIn = ({ hash, parts }: Outline): string[] =>
    parts.map((part) => `${parseHash(hash).page} ${part}`).filter((part) => !covered.has(part));
  for (;;) {
    const best = visited.reduce((a, b) => (missingIn(b).length > missingIn(a).length ? b : a));
    if (missingIn(best).length === 0) return picked;
    for (const part of missingIn(best)) covered.add(part);
    picked.push(best);
  }
}

/** Removes the parameters that a link only passes on from the view that has it. */
function withoutInherited(link: string, from: string): string {
  const [{ page, query }, source] = [parseHash(link), parseHash(from)];
  const own = [...query].filter(
    ([name, value]) => value !== '' && (page !== source.page || source.query.get(name) !== value),
  );
  return `#/${page}?${new URLSearchParams(own).toString()}`;
}

async function use(tab: Tab, control: Locator, type: string): Promise<Outline> {
  if (type === 'select-one') await control.selectOption({ index: (await control.locator('option').count()) - 1 });
  else if (['segment', 'sort', 'checkbox'].includes(type)) await control.dispatchEvent('click');
  else {
    // Most names have an e, so the lists keep some rows.
    await control.fill('e');
    await control.press('Enter');
  }
  return tab.settle();
}
