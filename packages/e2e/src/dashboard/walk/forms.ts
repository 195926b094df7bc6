// Presses any button, and fills in the forms that follow, without knowing them.
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Locator } from 'playwright-core';
import { replaceText } from '../harness.ts';
import { waitTimeoutMs } from '../team.ts';
import { parseHash } from './crawl.ts';
import type { Write } from './gate.ts';
import { type Button, buttonSelector, type Outline, type Tab } from './tab.ts';

/** A view, and the labels of the buttons to press there, each of which reveals the next. */
export interface Path {
  readonly hash: string;
  readonly labels: readonly string[];
}

/** A kind of button, such as Delete on the Jobs page. */
export interface Entrance {
  readonly isAction: boolean;
  /** Where it appears. An item's state may rule out the change, or an earlier change may have removed the item. */
  readonly paths: Path[];
}

/** What a person types. Two people use the same names and addresses, but write different values. */
export interface Answers {
  readonly name: string;
  readonly urls: readonly string[];
  readonly person: 0 | 1;
}

interface Field {
  readonly labels: readonly { readonly textContent: string }[];
  readonly required: boolean;
  readonly value: string;
}

const textFields = 'input:not([type="checkbox"]), textarea';
const maxSteps = 4;

/** Adds the buttons of a view, which shows after pressing those in `labels`. The last row of a list stands for all. */
export function addEntrances(
  all: Map<string, Entrance>,
  { buttons, hash }: Outline,
  labels: readonly string[] = [],
): void {
  const { page, query } = parseHash(hash);
  const kindOf = ({ isInRow, text }: Button): string => {
    const where = isInRow ? `a row of ${page} ${query.get('show') ?? ''}` : page;
    return `${text.replace(/\d+/, 'N')} on ${where}`.trim();
  };
  // The rows come first, because a button in a header may hide them.
  for (const [kind, { isAction, text }] of [
    ...new Map(buttons.map((button) => [kindOf(button), button])),
  ].toReversed()) {
    const { paths = [] } = all.get(kind) ?? {};
    all.set(kind, { isAction, paths: [...paths, { hash, labels: [...labels, text] }] });
  }
}

/** Follows the first path that is open. Returns it with the write that the gate then holds, if there is one. */
export async function enter(tab: Tab, paths: readonly Path[], answers: Answers): Promise<[Path, Write | undefined]> {
  for (const path of paths) {
    tab.gate.held = [];
    if ((await follow(tab, path)) && (await proceed(tab, answers))) return [path, tab.gate.held[0]];
    await dismiss(tab);
  }
  throw new Error(`the button is gone or its form is disabled on ${paths.map(({ hash }) => hash).join(', ')}`);
}

async function follow(tab: Tab, { hash, labels }: Path): Promise<boolean> {
  let view = await tab.show(hash);
  for (const text of labels) {
    const index = view.buttons.findLastIndex((button) => button.text === text);
    if (index < 0) return false;
    await tab.page.locator(buttonSelector).nth(index).dispatchEvent('click');
    view = await tab.settle();
  }
  return true;
}

/** Returns the open dialog, or else the form in the page. */
export function formOf({ page }: Tab): Locator {
  return page.locator('dialog[open] form, main:not(:has(dialog[open])) form').filter({ hasText: /Cancel|Close/ });
}

export function submitOf(tab: Tab): Locator {
  return formOf(tab).locator('button:not([type="button"])');
}

/** Fills in and submits forms until there is a write or no form. Returns false if one cannot be submitted. */
async function proceed(tab: Tab, answers: Answers): Promise<boolean> {
  const hasWrite = (): boolean => (tab.gate.held ?? []).length > 0;
  for (let step = 0; step < maxSteps && !hasWrite() && (await formOf(tab).count()) > 0; step++) {
    await fillIn(tab, answers);
    if ((await submitOf(tab).isDisabled()) && (await tab.settle().then(async () => submitOf(tab).isDisabled())))
      return false;
    const form = await formOf(tab).elementHandle();
    await submitOf(tab).dispatchEvent('click');
    let text = '';
    const hasMovedOn = async (): Promise<boolean> => {
      text = await form.innerText();
      return hasWrite() || !(await form.isVisible());
    };
    await waitFor(hasMovedOn, waitTimeoutMs, () => `the form did not accept the answers: ${text}`);
    if (!hasWrite()) await tab.settle();
  }
  return true;
}

async function fillIn(tab: Tab, { name, person, urls }: Answers): Promise<void> {
  const form = formOf(tab);
  const unusedUrls = [...urls];
  for (const host of await form.locator('.code-editor').all())
    await replaceText(host.locator('.cm-content'), `{"title":"${name}-${person}"}`);
  const boxes = form.getByRole('checkbox');
  // A single checkbox is an option that skips a safeguard. Several are the choice that the form asks for.
  if ((await boxes.count()) > 1) await boxes.nth(-1 - person).dispatchEvent('click');
  const fields = form.locator(textFields);
  const described = await fields.evaluateAll((inputs) =>
    (inputs as unknown as Field[]).map(({ labels, required, value }) => ({
      label: labels[0]?.textContent ?? '',
      required,
      value,
    })),
  );
  const optional: Locator[] = [];
  for (const [index, { label, required, value }] of described.entries()) {
    const answer = /URL/.test(label) ? unusedUrls.shift() : answerTo(label, `${name}-${person}`);
    if (answer !== undefined || required) await fields.nth(index).fill(answer ?? name);
    else if (value === '') optional.push(fields.nth(index));
  }
  if (optional[0] !== undefined && (await submitOf(tab).isDisabled())) await optional[0].fill(name);
}

/** Returns the answer to a field that takes something else than a name. */
function answerTo(label: string, value: string): string | undefined {
  if (label.startsWith('Grants')) return `keys read ${value}/`;
  return /^(?:Reason|Secret|Note)/.test(label) ? value : /^Type (\S+) to confirm/.exec(label)?.[1];
}

/** Returns the text in the fields of the form. */
export async function readFields(tab: Tab): Promise<string[]> {
  const values = await formOf(tab)
    .locator(textFields)
    .evaluateAll((inputs) => (inputs as unknown as Field[]).map(({ value }) => value));
  return [...values, ...(await formOf(tab).locator('.cm-content').allTextContents())];
}

/** Closes the form, if one is open. A busy one takes Cancel, and then Close. */
export async function dismiss({ page }: Tab): Promise<void> {
  const close = `(() => {
    const buttons = [...document.querySelectorAll('main form button')];
    const button = buttons.findLast(({ textContent }) => /^(Cancel|Close)$/.test(textContent));
    button?.click();
    return button === undefined;
  })()`;
  await waitFor(
    async () => page.evaluate(close),
    waitTimeoutMs,
    () => 'the form does not close',
  );
}
