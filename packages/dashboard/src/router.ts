import { computed, type ReadonlySignal, signal } from '@preact/signals';

/** The navigation label, title and group of each page. The order also determines the keyboard shortcuts. */
export const pages = {
  overview: ['Overview', 'Overview', null],
  timeline: ['Timeline', 'Timeline', null],
  config: ['Config', 'Configuration', 'Data'],
  keys: ['Keys', 'Keys', 'Data'],
  events: ['Events', 'Events', 'Data'],
  locks: ['Locks', 'Locks, elections & sessions', 'Coordination'],
  jobs: ['Jobs', 'Jobs', 'Coordination'],
  services: ['Services', 'Services', 'Coordination'],
  cluster: ['Cluster', 'Cluster', 'Operations'],
  load: ['Load', 'Load', 'Operations'],
  clients: ['Clients', 'Watches & clients', 'Operations'],
  access: ['Access', 'Access control', 'Operations'],
} as const;

export type PageName = keyof typeof pages;

/** The current view. It lives in the URL fragment, so links can be shared. */
export interface Route {
  /** `null` if the URL names no page. The dashboard then shows `startPage`. */
  readonly page: PageName | null;
  readonly query: Readonly<Record<string, string>>;
}

/** Parses a fragment such as `#/keys?prefix=config%2F`. */
export function parseRoute(hash: string): Route {
  const [path = '', search = ''] = hash.replace(/^#\/?/, '').split(/\?(.*)/s);
  const page = Object.hasOwn(pages, path) ? (path as PageName) : null;
  // An empty parameter counts as missing, so that no page has to handle both.
  return { page, query: Object.fromEntries([...new URLSearchParams(search)].filter(([, value]) => value !== '')) };
}

/** Builds a link to a page, omitting `null` parameters. It keeps the chosen namespace unless `query` has one. */
export function hrefTo(page: PageName, query: Readonly<Record<string, string | null>> = {}): string {
  const parameters = { namespace: chosenNamespace.value || null, ...query };
  const entries = Object.entries(parameters).filter((entry): entry is [string, string] => entry[1] !== null);
  return `#/${page}${entries.length === 0 ? '' : `?${new URLSearchParams(entries).toString()}`}`;
}

const current = signal<Route>(parseRoute(typeof location === 'undefined' ? '' : location.hash));

export const route: ReadonlySignal<Route> = current;

/** The namespace to which lists are limited, or `''` for none. A page is mounted anew when it changes. */
export const chosenNamespace: ReadonlySignal<string> = computed(() => current.value.query['namespace'] ?? '');

if (typeof addEventListener === 'function') {
  addEventListener('hashchange', () => {
    current.value = parseRoute(location.hash);
  });
}

export function navigate(page: PageName, query: Readonly<Record<string, string | null>> = {}): void {
  location.hash = hrefTo(page, query);
}

/** Builds a link to the current view with some parameters changed, so that it keeps its search and filters. */
export function hrefWith(changes: Readonly<Record<string, string | null>>): string {
  const { page, query } = current.value;
  return hrefTo(page ?? 'overview', { ...query, ...changes });
}

/** Changes a search, filter or order of the current view. Back skips these steps. */
export function setParameter(name: string, value: string | null): void {
  history.replaceState(null, '', hrefWith({ [name]: value }));
  current.value = parseRoute(location.hash);
}

/** Returns a parameter that is one of the keys of `options`, and its setter. The URL omits the default. */
export function choiceOf<T extends string>(
  name: string,
  options: Readonly<Record<T, unknown>>,
  fallback: NoInfer<T> = Object.keys(options)[0] as T,
): [T, (value: T) => void] {
  const given = current.value.query[name] ?? '';
  const value = Object.hasOwn(options, given) ? (given as T) : fallback;
  return [value, (next) => setParameter(name, next === fallback ? null : next)];
}

/** The text of the page's `SearchBox`, without surrounding spaces. */
export const searchText: ReadonlySignal<string> = computed(() => current.value.query['search']?.trim() ?? '');

/** Returns whether the fields of a row contain the search, in any case. */
export function matchesSearch(search: string, ...fields: readonly (string | number | null)[]): boolean {
  return fields.join(' ').toLowerCase().includes(search.toLowerCase());
}
