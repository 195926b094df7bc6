import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { AccountButton } from './auth/account.tsx';
import { useQuery } from './cluster/polling.ts';
import { problems, status } from './cluster/status.ts';
import { ConnectionStatus } from './connection-status.tsx';
import { Icon } from './design/icon.tsx';
import { switchTheme, theme } from './design/theme.ts';
import { NamespaceSwitcher } from './namespaces/switcher.tsx';
import { offeredPages } from './page-permissions.ts';
import { toneOf } from './pages/cluster/health.ts';
import { inbox } from './pages/inbox/inbox.ts';
import type { Item } from './pages/inbox/scan.ts';
import { listAnnouncers } from './pages/services/announcements.ts';
import { hrefTo, type PageName, pages, route } from './router.ts';

/** On a phone, it becomes a bar at the top, with the pages behind a menu button. */
export function Sidebar({ current }: { readonly current: PageName }): JSX.Element {
  const [isMenuOpen, setMenuOpen] = useState(false);
  const close = (): void => setMenuOpen(false);
  useEffect(close, [route.value]);
  const hasServices = useHasServices();
  const listed = offeredPages.value.filter((page) => page !== 'services' || hasServices || page === current);
  const groups = Map.groupBy(listed, (page) => pages[page][2]);
  return (
    <header class="sidebar">
      <div class="brand">
        <button
          type="button"
          class="button quiet icon-only menu"
          aria-expanded={isMenuOpen}
          onClick={() => setMenuOpen(!isMenuOpen)}
        >
          <Icon name={isMenuOpen ? 'close' : 'menu'} />
          <span class="visually-hidden">Menu</span>
          {isMenuOpen ? null : <Count tones={[...tonesOf('cluster'), ...tonesOf('overview')]} />}
        </button>
        <img src="./icon.svg" alt="" />
        <div>
          <strong>Conclave</strong>
          <div class="muted truncate">{status.value?.clusterId ?? location.host}</div>
        </div>
      </div>
      <NamespaceSwitcher page={current} />
      <nav class={`nav ${isMenuOpen ? 'open' : ''}`} aria-label="Pages">
        {[...groups].map(([group, members]) => (
          <div key={group}>
            {group === null ? null : <p>{group}</p>}
            {members.map((page) => (
              <a key={page} href={hrefTo(page)} aria-current={page === current ? 'page' : undefined} onClick={close}>
                <Icon name={page} />
                {pages[page][0]}
                <Count tones={tonesOf(page)} />
              </a>
            ))}
          </div>
        ))}
      </nav>
      <div class="sidebar-footer">
        <ConnectionStatus />
        <AccountButton />
        <button type="button" class="button quiet theme" onClick={switchTheme}>
          <Icon name="theme" />
          <span>Theme: {theme.value}</span>
        </button>
      </div>
    </header>
  );
}

/** Finding no service takes a pass over all leases, so the navigation asks rarely. */
const servicesIdleMs = 30_000;

/** Returns whether a process has announced itself. Many clusters never use that. */
function useHasServices(): boolean {
  const maySee = offeredPages.value.includes('services');
  const findAny = async (signal: AbortSignal): Promise<boolean> => !(await listAnnouncers(signal).next()).done;
  return useQuery(maySee ? 'services' : null, findAny, { idleMs: servicesIdleMs }).value ?? false;
}

/** The sections of the inbox that each page's badge counts. */
const counted: Readonly<Partial<Record<PageName, readonly Item['section'][]>>> = {
  overview: ['approvals', 'releases', 'jobs'],
  config: ['approvals', 'releases'],
  jobs: ['jobs'],
};

/** Returns the tone of each thing that waits on a page. */
function tonesOf(page: PageName): string[] {
  if (page === 'cluster') return (problems.value ?? []).map(toneOf);
  return inbox.value.items.filter(({ section }) => counted[page]?.includes(section)).map(({ badge }) => badge.tone);
}

const maxCount = 99;

function Count({ tones }: { readonly tones: readonly string[] }): JSX.Element | null {
  if (tones.length === 0) return null;
  return (
    <span class={`badge ${tones.includes('bad') ? 'bad' : 'warn'}`}>
      {tones.length > maxCount ? `${maxCount}+` : tones.length}
    </span>
  );
}
