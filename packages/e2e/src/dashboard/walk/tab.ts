// A signed-in browser tab that can tell when a view has loaded, and what it consists of.
import { collectPageErrors } from '@conclave/harness/processes/browser';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { BrowserContext, Page } from 'playwright-core';
import { desktop } from '../harness.ts';
import { waitTimeoutMs } from '../team.ts';
import { Gate } from './gate.ts';

export interface Outline {
  readonly hash: string;
  readonly text: string;
  /** The kinds of elements that the view has, and the labels of its buttons. */
  readonly parts: readonly string[];
  readonly links: readonly string[];
  readonly controls: readonly Control[];
  /** Those that are enabled, and neither a control nor part of a form. */
  readonly buttons: readonly Button[];
  readonly isLive: boolean;
}

export interface Button {
  readonly text: string;
  readonly isInRow: boolean;
  readonly isAction: boolean;
}

export interface Control {
  /** `segment`, `sort`, or the type of an input. */
  readonly type: string;
  /** Names the input, or the group or table of a button. */
  readonly group: string;
  readonly text: string;
  readonly state: unknown;
}

/** Matches the controls that change what a view shows. */
export const controlSelector = 'main :is(input, select, .segments button, button.sort)';
export const buttonSelector = 'main button:enabled:not(form *, .segments *, .sort)';

/** Preact runs effects in a task after the next frame. */
const readOutline = `new Promise((done) => requestAnimationFrame(() => setTimeout(() => setTimeout(done)))).then(() => {
  const all = (selector) => [...document.querySelectorAll(selector)];
  const describe = (control) => ({
    type: control.matches('.sort') ? 'sort' : control.matches('button') ? 'segment' : control.type,
    group: control.closest('tr')?.textContent ?? (control.closest('fieldset') ?? control).ariaLabel ?? '',
    text: (control.closest('label') ?? control).textContent.replace(/[\\d,]+/g, ''),
    state: control.matches('button')
      ? control.ariaPressed ?? control.parentElement.ariaSort
      : control.type === 'checkbox' ? control.checked : control.value,
  });
  return {
    hash: location.hash,
    text: document.querySelector('main')?.innerText ?? '',
    parts: [...new Set([
      ...all('main [class]').map((element) => element.localName + '.' + element.classList[0]),
      ...all('main :is(th, button.action)').map((element) => element.textContent),
      ...all('main time').map(() => 'time'),
    ])].sort(),
    links: all('a[href^="#/"]').map((link) => link.getAttribute('href')),
    controls: all('${controlSelector}').map(describe),
    buttons: all('${buttonSelector}').map((button) => {
      // The text of a row that expands keeps changing, so its class stands in.
      const text = button.matches('.button') ? button.textContent.trim() : button.classList[0];
      return { text, isInRow: button.ariaLabel !== null, isAction: button.matches('.action') };
    }),
    isLive: /^Connected/.test(document.querySelector('#link')?.textContent) && all('.stale').length === 0,
  };
})`;

export class Tab implements AsyncDisposable {
  readonly page: Page;
  readonly errors: string[];
  readonly gate: Gate;

  private constructor(page: Page, errors: string[], gate: Gate) {
    this.page = page;
    this.errors = errors;
    this.gate = gate;
  }

  /** Opens an empty tab that will sign in with `token`. */
  static async open(browser: BrowserContext, token: string): Promise<Tab> {
    const page = await browser.newPage();
    page.setDefaultTimeout(waitTimeoutMs);
    await page.setViewportSize(desktop);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.addInitScript({ content: `sessionStorage.setItem('conclave.token', '${token}')` });
    return new Tab(page, await collectPageErrors(page), await Gate.install(page));
  }

  async load(url: string): Promise<void> {
    await this.page.goto(url);
    await this.settle();
  }

  /** Shows a view without any state that the previous one has left in its components. */
  async show(hash: string): Promise<Outline> {
    // Another page unmounts the current one.
    const isSamePage = this.page.url().includes(hash.replace(/\?.*/, ''));
    const steps = isSamePage ? [hash.startsWith('#/cluster') ? '#/access' : '#/cluster', hash] : [hash];
    await this.page.evaluate(`(async () => {
      for (const hash of ${JSON.stringify(steps)}) {
        location.hash = hash;
        await new Promise((changed) => addEventListener('hashchange', () => setTimeout(changed), { once: true }));
      }
    })()`);
    return this.settle();
  }

  /** Waits until the responses to the page's requests add nothing to the view. */
  async settle(): Promise<Outline> {
    // A tab in the background draws only one frame per second.
    await this.page.bringToFront();
    const shapes: string[] = [];
    let outline: Outline | undefined;
    const read = async (): Promise<Outline | null> => {
      await this.gate.drain();
      outline = await this.page.evaluate<Outline>(readOutline);
      shapes.push(JSON.stringify([outline.parts, outline.links.length]));
      // A response may have led to another request. But a tab that polls is not always idle.
      const needed = this.gate.isIdle ? 2 : 3;
      const isSteady = shapes.length >= needed && new Set(shapes.slice(-needed)).size === 1;
      return isSteady && outline.isLive && !/^$|(?:Loading|Connecting)…/.test(outline.text) ? outline : null;
    };
    return waitFor(read, waitTimeoutMs, () => `${outline?.hash} is blank, stale or still loading: ${outline?.text}`, 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.page.close();
  }
}
