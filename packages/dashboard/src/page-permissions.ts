import { computed, type ReadonlySignal } from '@preact/signals';
import type { Abilities } from './auth/abilities.ts';
import { may } from './auth/user.ts';
import { type PageName, pages } from './router.ts';

interface PagePermission {
  /** A grant that would open the page. */
  readonly needs: string;
  readonly isMet: (abilities: Abilities) => boolean;
}

const cluster: PagePermission = { needs: 'cluster read', isMet: ({ readCluster }) => readCluster };
const keys: PagePermission = { needs: 'keys read', isMet: (abilities) => abilities.readableRanges('').length > 0 };
const sessions: PagePermission = { needs: 'sessions read', isMet: ({ readSessions }) => readSessions };
const summary: PagePermission = {
  needs: cluster.needs,
  isMet: (abilities) => abilities.readCluster || abilities.readsAnyLocks || keys.isMet(abilities),
};

/** A page needs all of its permissions. */
const pagePermissions: Readonly<Record<PageName, readonly PagePermission[]>> = {
  overview: [summary],
  timeline: [summary],
  cluster: [cluster],
  load: [cluster],
  keys: [keys],
  config: [keys],
  locks: [{ needs: 'locks read', isMet: ({ readSessions, readsAnyLocks }) => readSessions || readsAnyLocks }],
  jobs: [{ needs: 'keys read jobs/', isMet: ({ jobNamespaces }) => jobNamespaces.length > 0 }],
  services: [sessions],
  clients: [cluster, sessions],
  events: [keys],
  access: [{ needs: 'admin', isMet: ({ isAdmin }) => isAdmin }],
};

/** Returns a grant that the user lacks for a page, or `null` if they may see it. */
export function findMissingGrant(page: PageName): string | null {
  return pagePermissions[page].find(({ isMet }) => !isMet(may.value))?.needs ?? null;
}

/** The pages that this user may see, in navigation order. */
export const offeredPages: ReadonlySignal<readonly PageName[]> = computed(() =>
  (Object.keys(pages) as PageName[]).filter((page) => findMissingGrant(page) === null),
);

/** The page to show if the URL names none. */
export const startPage: ReadonlySignal<PageName> = computed(() => offeredPages.value[0] ?? 'overview');
