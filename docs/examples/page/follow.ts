// A browser page that mirrors and edits keys.
//
// If its member fails or the browser freezes the page, the client reconnects and the mirror resumes without a gap. The
// table can be stale while the connection state is not `ready`.
//
// If two people save the same key, the last write wins. Use `ifRevision` to detect such conflicts.
import { connect, type Entry } from '@conclave/client';

const maxChanges = 100;

const query = new URLSearchParams(location.search);
const endpoints = query.get('endpoints')?.split(',');
const prefix = query.get('prefix') ?? '';

const state = element('state', HTMLElement);
const keys = element('keys', HTMLElement);
const changes = element('changes', HTMLElement);
const key = element('key', HTMLInputElement);
const value = element('value', HTMLInputElement);
const result = element('result', HTMLElement);
key.value = prefix;

const client = await connect({ ...(endpoints && { endpoints }), author: 'a page' }).catch((error: unknown) => {
  state.textContent = String(error);
  throw error;
});
state.textContent = client.state;
client.on('state', (now) => {
  state.textContent = now;
});

const mirror = await client.mirror({ prefix });
mirror.on('change', ({ author, events, revision }) => {
  showAll(mirror);
  for (const event of events) {
    const what = event.type === 'put' ? `${event.key} = ${event.entry.text()}` : `${event.key} deleted`;
    const line = document.createElement('li');
    line.textContent = `${revision}: ${what} (${author ?? 'unknown author'})`;
    changes.prepend(line);
  }
  while (changes.childElementCount > maxChanges) changes.lastElementChild?.remove();
});
showAll(mirror);

element('edit', HTMLFormElement).addEventListener('submit', (event) => {
  event.preventDefault();
  client.put(key.value, value.value).then(
    ({ revision }) => {
      result.textContent = `saved at revision ${revision}`;
    },
    (error: unknown) => {
      result.textContent = String(error);
    },
  );
});

function showAll(entries: Iterable<Entry>): void {
  keys.replaceChildren(...Array.from(entries, row));
}

function row(entry: Entry): HTMLTableRowElement {
  const tableRow = document.createElement('tr');
  // Use text, never HTML, so that a stored value cannot inject a script.
  for (const text of [entry.key, entry.text()]) tableRow.insertCell().textContent = text;
  return tableRow;
}

function element<T extends HTMLElement>(id: string, kind: new () => T): T {
  const found = document.getElementById(id);
  if (!(found instanceof kind)) throw new Error(`the page has no element ${id}`);
  return found;
}
