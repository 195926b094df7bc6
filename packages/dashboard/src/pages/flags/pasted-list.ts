/** Splits at commas, line ends and tabs, as in text from a spreadsheet. */
export function parseList(text: string): string[] {
  return text
    .split(/[,\r\n\t]/)
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/**
 * Pastes several lines into an input as a list with commas. The browser would join them with spaces, which makes them
 * one value. Returns the input's new text, or `null` if the event is left to the browser.
 */
export function pasteAsList(event: ClipboardEvent): string | null {
  const lines = (event.clipboardData?.getData('text/plain') ?? '')
    .split(/[\r\n\t]/)
    .map((line) => line.trim().replace(/,$/, ''))
    .filter((line) => line !== '');
  if (lines.length < 2) return null;
  event.preventDefault();
  const { selectionEnd, selectionStart, value } = event.target as HTMLInputElement;
  const head = value.slice(0, selectionStart ?? 0).trim();
  const tail = value.slice(selectionEnd ?? 0).trim();
  return [head.replace(/,$/, ''), ...lines, tail.replace(/^,\s*/, '')].filter((part) => part !== '').join(', ');
}
