import type { JSX } from 'preact';
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks';
import { AccountBanner } from './auth/account.tsx';
import { NoPermission } from './auth/no-permission.tsx';
import { SignInPage } from './auth/sign-in.tsx';
import { isRefused, user } from './auth/user.ts';
import { outage } from './cluster/freshness.ts';
import { OutageBanner } from './connection-status.tsx';
import { Callout, Empty, Notices } from './design/feedback.tsx';
import { formatError } from './design/format.ts';
import { StoppedAt } from './design/time.tsx';
import { lazyPage, preloadPages } from './lazy-pages.tsx';
import { UnknownNamespace } from './namespaces/switcher.tsx';
import { findMissingGrant, startPage } from './page-permissions.ts';
import { OverviewPage } from './pages/overview/overview-page.tsx';
import { PageHead } from './panel.tsx';
import { chosenNamespace, type PageName, pages, route } from './router.ts';
import { Shortcuts } from './shortcuts.tsx';
import { Sidebar } from './sidebar.tsx';

const views: Readonly<Record<PageName, () => JSX.Element>> = {
  overview: OverviewPage,
  timeline: lazyPage(async () => (await import('./pages/timeline/timeline-page.tsx')).TimelinePage),
  cluster: lazyPage(async () => (await import('./pages/cluster/cluster-page.tsx')).ClusterPage),
  load: lazyPage(async () => (await import('./pages/load/load-page.tsx')).LoadPage),
  keys: lazyPage(async () => (await import('./pages/keys/keys-page.tsx')).KeysPage),
  config: lazyPage(async () => (await import('./pages/config/config-page.tsx')).ConfigPage),
  locks: lazyPage(async () => (await import('./pages/locks/locks-page.tsx')).LocksPage),
  jobs: lazyPage(async () => (await import('./pages/jobs/jobs-page.tsx')).JobsPage),
  services: lazyPage(async () => (await import('./pages/services/services-page.tsx')).ServicesPage),
  clients: lazyPage(async () => (await import('./pages/clients/clients-page.tsx')).ClientsPage),
  events: lazyPage(async () => (await import('./pages/events/events-page.tsx')).EventsPage),
  access: lazyPage(async () => (await import('./pages/access/access-page.tsx')).AccessPage),
};

export function App(): JSX.Element {
  return isRefused.value ? <SignInPage /> : <Dashboard />;
}

function Dashboard(): JSX.Element {
  const page = route.value.page ?? startPage.value;
  const namespace = chosenNamespace.value;
  const main = useRef<HTMLElement>(null);
  const isFirst = useRef(true);
  useEffect(() => {
    document.title = [namespace, pages[page][1], 'Conclave'].filter(Boolean).join(' · ');
  }, [page, namespace]);
  useEffect(() => {
    // Move focus to the new page for keyboard and screen reader users.
    if (!isFirst.current) main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
    isFirst.current = false;
  }, [page]);
  const isLive = user.value !== null;
  useEffect(() => {
    if (isLive) preloadPages();
  }, [isLive]);
  return (
    <div class="app">
      <Sidebar current={page} />
      <main ref={main} tabIndex={-1} aria-label={pages[page][1]}>
        <OutageBanner hasVerdict={page === 'cluster'} />
        <AccountBanner />
        <UnknownNamespace />
        <StoppedAt.Provider value={outage.value?.stoppedMs ?? null}>
          <Page key={`${page} ${namespace}`} page={page} />
        </StoppedAt.Provider>
      </main>
      <Notices />
      <Shortcuts />
    </div>
  );
}

function Page({ page }: { readonly page: PageName }): JSX.Element {
  const View = views[page];
  // Without a boundary, an error in one page would also stop the navigation from rendering.
  const [error, retry] = useErrorBoundary((thrown) => reportError(thrown)) as [unknown, () => void];
  useEffect(retry, [route.value]);
  if (error !== undefined) return <Callout tone="bad">This page cannot be shown: {formatError(error)}</Callout>;
  if (user.value === null) return <Empty title="Connecting…">Waiting for a member to respond.</Empty>;
  const missingGrant = findMissingGrant(page);
  // The key restarts the page's queries and watches when the permissions change, and discards what they had loaded.
  if (missingGrant === null) return <View key={user.value.grants.join('\n')} />;
  return (
    <>
      <PageHead page={page} />
      <NoPermission needs={missingGrant} />
    </>
  );
}
