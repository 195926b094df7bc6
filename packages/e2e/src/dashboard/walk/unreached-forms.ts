// Uses Chromium's code coverage to find the forms that a tab has never rendered.
import type { Page } from 'playwright-core';

/** The bundle keeps the names of properties. Each `ChangeDialog` gets a `basis`, and each form reads `canSubmit`. */
const marker = /(?<=[{,])basis:|\bcanSubmit\b/g;
const contextLength = 150;

export interface FormCoverage {
  readonly total: number;
  /** The bundle's code around each form that has not run. */
  readonly unreached: readonly string[];
}

/** Starts recording, and returns a function that stops it. */
export async function recordForms(page: Page): Promise<() => Promise<FormCoverage>> {
  await page.coverage.startJSCoverage({ resetOnNavigation: false });
  return async () => {
    const scripts = (await page.coverage.stopJSCoverage()).filter(({ url }) => url.includes('/assets/'));
    const forms = scripts.flatMap(({ functions, source = '' }) => {
      const ranges = functions.flatMap((covered) => covered.ranges);
      return [...source.matchAll(marker)].map(({ index }) => ({
        // Ranges are listed from the outside in.
        hasRun: (ranges.findLast((range) => range.startOffset <= index && index < range.endOffset)?.count ?? 0) > 0,
        code: source.slice(Math.max(0, index - contextLength), index + contextLength),
      }));
    });
    return { total: forms.length, unreached: forms.filter(({ hasRun }) => !hasRun).map(({ code }) => code) };
  };
}
