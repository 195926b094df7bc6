import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { author, setAuthor } from './cluster/connection.ts';
import { activeAlarms } from './cluster/stats.ts';
import { status } from './cluster/status.ts';
import { ConnectionStatus, OutageBanner } from './connection-status.tsx';
import { TextField } from './design/controls.tsx';
import { Dialog } from './design/dialog.tsx';
import { Notices } from './design/feedback.tsx';
import { Icon } from './design/icon.tsx';
import { switchTheme, theme } from './design/theme.ts';
import { AlarmsPage } from './pages/alarms/alarms-page.tsx';
import { ClientsPage } from './pages/clients/clients-page.tsx';
import { ClusterPage } from './pages/cluster/cluster-page.tsx';
import { EventsPage } from './pages/events/events-page.tsx';
import { KeysPage } from './pages/keys/keys-page.tsx';
import { LoadPage } from './pages/load/load-page.tsx';
import { LocksPage } from './pages/locks/locks-page.tsx';
import { type PageName, pages, route } from './router.ts';
import { ShortcutHelp, useShortcuts } from './shortcuts.tsx';

const views: Readonly<Record<PageName, () => JSX.Element>> = {
  cluster: ClusterPage,
  load: LoadPage,
  keys: KeysPage,
  locks: LocksPage,
  clients: ClientsPage,
  events: EventsPage,
  alarms: AlarmsPage,
};

export function App(): JSX.Element {
  const { page } = route.value;
  const View = views[page];
  const main = useRef<HTMLElement>(null);
  const isFirst = useRef(true);
  useShortcuts();
  useEffect(() => {
    document.title = `${pages[page][1]} · Conclave`;
    // Move focus to the new page for keyboard and screen reader users.
    if (!isFirst.current) main.current?.focus();
    isFirst.current = false;
  }, [page]);
  return (
    <div class="app">
      <Sidebar />
      <main ref={main} tabIndex={-1} aria-label={pages[page][1]}>
        <OutageBanner />
        <View key={page} />
      </main>
      <Notices />
      <ShortcutHelp />
    </div>
  );
}

function Sidebar(): JSX.Element {
  const { page: current } = route.value;
  const alarms = activeAlarms.value.length;
  const nav = useRef<HTMLElement>(null);
  useEffect(() => {
    // On narrow screens the navigation scrolls horizontally.
    nav.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }, [current]);
  return (
    <header class="sidebar">
      <div class="brand">
        <img src="./icon.svg" alt="" />
        <div>
          <strong>Conclave</strong>
          <div class="muted truncate" title="Cluster ID">
            {status.value?.clusterId ?? '…'}
          </div>
        </div>
      </div>
      <nav ref={nav} class="nav" aria-label="Pages">
        {(Object.keys(pages) as PageName[]).map((page) => (
          <a key={page} href={`#/${page}`} aria-current={page === current ? 'page' : undefined}>
            <Icon name={page} />
            {pages[page][0]}
            {page === 'alarms' && alarms > 0 ? <span class="badge bad">{alarms}</span> : null}
          </a>
        ))}
      </nav>
      <div class="sidebar-footer">
        <ConnectionStatus />
        <AuthorButton />
        <button type="button" class="button quiet theme" onClick={switchTheme}>
          <Icon name="theme" />
          Theme: {theme.value}
        </button>
      </div>
    </header>
  );
}

function AuthorButton(): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const [name, setName] = useState(author);
  return (
    <div class="signature">
      <button type="button" class="button quiet" onClick={() => setOpen(true)}>
        <Icon name="pen" />
        <span class="truncate">Author: {author}</span>
      </button>
      {isOpen ? (
        <Dialog
          title="Set your author name"
          action="Save"
          disabled={name.trim() === ''}
          onClose={() => setOpen(false)}
          onSubmit={async () => setAuthor(name.trim())}
        >
          <TextField
            label="Name"
            hint="Recorded with every change made from this browser. It is not verified."
            value={name}
            maxLength={100}
            onInput={setName}
          />
        </Dialog>
      ) : null}
    </div>
  );
}
