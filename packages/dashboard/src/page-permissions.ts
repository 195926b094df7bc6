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
const summary: PagePermission = {
  needs: cluster.needs,
  isMet: (abilities) => abilities.readCluster || abilities.readsAnyLocks || keys.isMet(abilities),
};

export const pagePermissions: Readonly<Record<PageName, PagePermission>> = {
  overview: summary,
  timeline: summary,
  cluster,
  load: cluster,
  keys,
  config: keys,
  locks: {
    needs: 'locks read',
    isMet: ({ readSessions, readsAnyLocks }) => readSessions || readsAnyLocks,
  },
  jobs: { needs: 'keys read jobs/', isMet: ({ jobNamespaces }) => jobNamespaces.length > 0 },
  services: { needs: 'sessions read', isMet: ({ readSessions }) => readSessions },
  clients: cluster,
  events: keys,
  access: { needs: 'admin', isMet: ({ isAdmin }) => isAdmin },
};

/** The pages that have something to show to this user, in navigation order. */
export const offeredPages: ReadonlySignal<readonly PageName[]> = computed(() =>
  (Object.keys(pages) as PageName[]).filter((page) => pagePermissions[page].isMet(may.value)),
);

/** The page to show if the URL names none. */
export const startPage: ReadonlySignal<PageName> = computed(() => offeredPages.value[0] ?? 'overview');
