// Checks what open tabs show during an outage, and after it.
import assert from 'node:assert/strict';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { waitTimeoutMs } from '../team.ts';
import type { Tab } from './tab.ts';

/** These pages have panels with a member's own view, which stays current while the member answers. */
const directPages = /#\/(?:overview|timeline|cluster|load|clients)/;
/** Asks the user to choose an item, and shows no data. */
const placeholder = ':not([aria-label]):has(> .empty:only-child)';
/** The banner reports on the attempts to reconnect. */
const belowBanner = 'main > :not(.callout)';
const pollMs = 250;
/** Longer than the page waits for one confirmation of the leader. */
const observedMs = 4_500;

const helpers = `
  const all = (selector) => [...document.querySelectorAll(selector)];
  const link = () => document.querySelector('#link').textContent;
  const nameOf = (element) => element.ariaLabel ?? element.textContent.slice(0, 80);`;

/** Waits until `script` returns no faults in any tab. */
async function expectNoFaults(tabs: readonly Tab[], script: (tab: Tab) => string): Promise<void> {
  let [open, faults]: [readonly Tab[], string[][]] = [tabs, []];
  const check = async (): Promise<boolean> => {
    faults = await Promise.all(open.map(async (tab) => findFaults(tab, script(tab))));
    open = open.filter((_, index) => faults[index]?.length !== 0);
    return open.length === 0;
  };
  await waitFor(check, waitTimeoutMs, () => faults.flat().join('\n'), pollMs);
}

async function findFaults({ page }: Tab, script: string): Promise<string[]> {
  const faults = await page.evaluate<string[]>(`(async () => { ${helpers} ${script} })()`);
  return faults.map((fault) => `${new URL(page.url()).hash}: ${fault}`);
}

export async function expectLive(tabs: readonly Tab[]): Promise<void> {
  const script = `return !link().startsWith('Connected') ? [link()] :
    all('.stale').map((panel) => nameOf(panel) + ' is stale');`;
  await expectNoFaults(tabs, () => script);
}

export async function expectFrozen(tabs: readonly Tab[], state: 'No leader' | 'Disconnected'): Promise<void> {
  const mayBeLive = ({ page }: Tab): boolean => state === 'No leader' && directPages.test(page.url());
  await expectNoFaults(
    tabs,
    (tab) => `return link() !== '${state}' ? [link()] : [
      ...(${mayBeLive(tab)} ? [] : all('.panel:not(.stale, ${placeholder})'))
        .map((panel) => nameOf(panel) + ' is not dimmed'),
      ...all('.panel.stale:not(:has(.as-of time))').map((panel) => nameOf(panel) + ' is not dated'),
      ...all('button.action:enabled').map((button) => nameOf(button) + ' is enabled'),
    ];`,
  );
  // The clock jumps ahead by a day, because an age such as "3 min" would not change while the test looks.
  const observe = (tab: Tab): string => `
    const read = () => all('${mayBeLive(tab) ? '.panel.stale' : belowBanner}')
      .flatMap(({ innerText }) => innerText.split('\\n'));
    const [before, states, { now }] = [read(), new Set(), Date];
    const timer = setInterval(() => states.add(link()), 100);
    Date.now = () => now() + 86_400_000;
    await new Promise((done) => setTimeout(done, ${observedMs}));
    const after = read();
    Date.now = now;
    clearInterval(timer);
    return [
      ...[...states].filter((text) => text !== '${state}').map((text) => 'the sidebar said ' + text),
      ...after.filter((line) => !before.includes(line)).map((line) => 'a line changed to ' + line),
      ...before.filter((line) => !after.includes(line)).map((line) => 'a line changed from ' + line),
    ];`;
  assert.deepEqual((await Promise.all(tabs.map(async (tab) => findFaults(tab, observe(tab))))).flat(), []);
}
