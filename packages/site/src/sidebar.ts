import { dirname, join } from 'node:path/posix';
import type { Pages } from './pages.ts';

/** An entry in VitePress's sidebar. */
export interface SidebarItem {
  readonly text: string;
  readonly link?: string;
  readonly items?: readonly SidebarItem[];
  readonly collapsed?: boolean;
}

/** Pages whose URL starts with one of these have the contributors' sidebar, and are left out of the search. */
export const contributorPaths: readonly string[] = [
  '/docs/internals/',
  '/docs/decisions/',
  '/packages/',
  '/CONTRIBUTING',
];

/** Returns the sidebar for each URL prefix. */
export function sidebarsOf(pages: Pages): Record<string, SidebarItem[]> {
  const forContributors = sidebarOf(pages, 'docs/internals/README.md');
  return {
    ...Object.fromEntries(contributorPaths.map((path) => [path, forContributors])),
    '/': sidebarOf(pages, 'docs/README.md'),
  };
}

/** Returns a group for each section of the file `contents`, with the pages that the section links to. */
function sidebarOf(pages: Pages, contents: string): SidebarItem[] {
  const links = linksToPages(contents);
  const sections = new Set(links.flatMap(({ section }) => section ?? []));
  return [...sections].map((text, index) => ({
    text,
    // With one group open, all of them fit on the screen. VitePress also opens the group of the current page.
    collapsed: index > 0,
    items: links.filter(({ section }) => section === text).map(toItem),
  }));

  function linksToPages(index: string) {
    return (pages.outlines.get(index)?.links ?? [])
      .map((link) => ({ ...link, index, path: join(dirname(index), link.href.replace(/#.*/, '')) }))
      .filter(({ path }) => path !== index && (pages.outlines.has(path) || pages.files.has(`${path}/index.md`)));
  }

  function toItem({ index, href, path, text }: (typeof links)[0]): SidebarItem {
    // Link text in lowercase is part of a sentence, and may make no sense alone.
    const item = { text: /^[A-Z]/.test(text) ? text : pages.outlines.get(path)!.title, link: pages.link(index, href) };
    if (!/^docs\/.+\/README\.md$/.test(path)) return item;
    const children = linksToPages(path).filter((child) => child.path.startsWith(`${dirname(path)}/`));
    return { ...item, collapsed: true, items: children.map(toItem) };
  }
}
