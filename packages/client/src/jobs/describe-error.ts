const maxCharacters = 1_024;
/** Limits the errors that are visited, counting causes and the members of an AggregateError. */
const maxErrors = 8;

/** Describes what a job threw, with its causes and codes: `fetch failed: other side closed (UND_ERR_SOCKET)`. */
export function describeError(thrown: unknown): string {
  const parts: string[] = [];
  let visits = 0;
  const visit = (error: unknown, separator: string): void => {
    if (visits++ >= maxErrors) return;
    const { cause, code, errors, message } = Object(error) as Readonly<Record<string, unknown>>;
    const text = String(message ?? error).slice(0, maxCharacters);
    // Many errors quote their cause or their code.
    const isNew = (words: string): boolean => words !== '' && !parts.some((part) => part.includes(words));
    if (isNew(text)) parts.push(parts.length === 0 ? text : separator + text);
    if (Array.isArray(errors))
      for (const [i, each] of errors.slice(0, maxErrors).entries()) visit(each, i === 0 ? ': ' : '; ');
    if ((typeof code === 'string' || typeof code === 'number') && isNew(`${code}`)) parts.push(` (${code})`);
    if (cause !== undefined && cause !== null) visit(cause, ': ');
  };
  try {
    visit(thrown, '');
  } catch {
    // An object without a prototype, or one whose getter or `toString` throws.
    if (parts.length === 0) return 'the job threw a value that cannot be converted to a string';
  }
  const whole = parts.join('');
  // A long message must leave room for its causes.
  return whole.length <= maxCharacters
    ? whole
    : parts.map((part) => part.slice(0, maxCharacters / parts.length)).join('');
}
