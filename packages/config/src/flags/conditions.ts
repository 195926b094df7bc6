// The conditions that the dashboard can show in words and edit in a form.

export interface Condition {
  readonly attribute: string;
  /** One of `operators`. */
  readonly operator: string;
  /** The value as the user types it. */
  readonly text: string;
}

interface Template {
  readonly takes: 'value' | 'list' | 'text' | 'number' | 'version';
  /** Returns compact JSON. Both arguments are JSON too. */
  readonly write: (attribute: string, value: string) => string;
}

const templates: Readonly<Record<string, Template>> = {
  is: { takes: 'value', write: (a, v) => `{"==":[${a},${v}]}` },
  'is not': { takes: 'value', write: (a, v) => `{"!=":[${a},${v}]}` },
  'is one of': { takes: 'list', write: (a, v) => `{"in":[${a},${v}]}` },
  'is none of': { takes: 'list', write: (a, v) => `{"!":[{"in":[${a},${v}]}]}` },
  contains: { takes: 'text', write: (a, v) => `{"in":[${v},${a}]}` },
  'starts with': { takes: 'text', write: (a, v) => `{"starts_with":[${a},${v}]}` },
  'ends with': { takes: 'text', write: (a, v) => `{"ends_with":[${a},${v}]}` },
  'is at least': { takes: 'number', write: (a, v) => `{">=":[${a},${v}]}` },
  'is less than': { takes: 'number', write: (a, v) => `{"<":[${a},${v}]}` },
  'is at least version': { takes: 'version', write: (a, v) => `{"sem_ver":[${a},">=",${v}]}` },
  'is below version': { takes: 'version', write: (a, v) => `{"sem_ver":[${a},"<",${v}]}` },
};

export const operators: readonly string[] = Object.keys(templates);

/** The `pattern` and `placeholder` of the input for an operator's value. */
export function inputFor(operator: string): { readonly pattern: string; readonly placeholder: string } {
  const { takes } = templates[operator] as Template;
  if (takes === 'number') return { pattern: String.raw` *-?\d+(\.\d+)? *`, placeholder: '18' };
  if (takes === 'version') return { pattern: String.raw` *v?\d\S* *`, placeholder: '2.1.0' };
  return { pattern: String.raw`[\s,]*[^\s,].*`, placeholder: takes === 'list' ? 'one, another' : 'value' };
}

/** Returns the items of a condition's list as the user types them, or `null` if its operator takes no list. */
export function itemsOf({ operator, text }: Condition): string[] | null {
  if (templates[operator]?.takes !== 'list') return null;
  return (text.match(/"(?:[^"\\]|\\.)*"|[^,\s][^,\r\n\t]*/g) ?? []).map((item) => item.trim());
}

export function writeCondition(condition: Condition): string {
  const { attribute, operator, text } = condition;
  const { takes, write } = templates[operator] as Template;
  const [name, trimmed] = [attribute.trim(), text.trim()];
  let value: unknown = trimmed;
  if (takes === 'value') value = parseValue(name, trimmed);
  if (takes === 'list') value = itemsOf(condition)?.flatMap((item) => parseItem(name, item));
  if (takes === 'number') value = Number(trimmed);
  return write(JSON.stringify({ var: name }), JSON.stringify(value));
}

/** Returns `null` unless `writeCondition` would give exactly this compact JSON back, so the form can lose nothing. */
export function readCondition(json: string): Condition | null {
  const [variable, attribute] = /\{"var":"([^"\\]+)"\}/.exec(json) ?? [];
  if (variable === undefined || attribute === undefined) return null;
  for (const [operator, { takes, write }] of Object.entries(templates)) {
    const [before = '', after = ''] = write(variable, '\0').split('\0');
    if (!json.startsWith(before) || !json.endsWith(after)) continue;
    const value = parseOr(json.slice(before.length, -after.length), null);
    const items = takes === 'list' ? formatItems(attribute, [value].flat()) : [formatValue(attribute, value)];
    const isVerbatim = typeof value === 'string' && takes !== 'value';
    const condition = { attribute, operator, text: isVerbatim ? value : items.join(', ') };
    const isAccepted = new RegExp(`^${inputFor(operator).pattern}$`).test(condition.text);
    if (isAccepted && writeCondition(condition) === json) return condition;
  }
  return null;
}

/**
 * Reads what a user typed for an attribute. JSON such as `42`, `true` or `"42"` has its type, and the rest is text.
 * That includes digits that a number would not keep, and any `targetingKey`, which OpenFeature defines as a string.
 */
export function parseValue(attribute: string, text: string): unknown {
  const value = parseOr(text, text);
  if (typeof value === 'string') return value;
  return attribute === 'targetingKey' || (typeof value === 'number' && String(value) !== text) ? text : value;
}

function formatValue(attribute: string, value: unknown): string {
  return isPlain(value) && parseValue(attribute, value) === value ? value : JSON.stringify(value);
}

function isPlain(value: unknown): value is string {
  return typeof value === 'string' && /^(?! )[^,"\p{C}]+(?<! )$/u.test(value);
}

const numberMark = ' (number)';

/**
 * Returns the values that an item of a list stands for. flagd's `in` compares types, unlike its `==`, and applications
 * pass an ID as a number or as text. So `42` stands for both, `"42"` for the text and `42 (number)` for the number.
 */
function parseItem(attribute: string, item: string): unknown[] {
  const digits = item.endsWith(numberMark) ? item.slice(0, -numberMark.length) : item;
  const number = Number(digits);
  if (!Number.isFinite(number) || String(number) !== digits) return [parseValue(attribute, item)];
  return digits === item ? [number, digits] : [number];
}

function formatItems(attribute: string, values: readonly unknown[]): string[] {
  const isPairAt = (at: number): boolean => typeof values[at] === 'number' && values[at + 1] === String(values[at]);
  return values.flatMap((value, at) => {
    if (isPairAt(at - 1)) return [];
    if (typeof value === 'number') return isPairAt(at) ? String(value) : `${value}${numberMark}`;
    return isPlain(value) && parseItem(attribute, value)[0] === value ? value : JSON.stringify(value);
  });
}

function parseOr(json: string, otherwise: unknown): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return otherwise;
  }
}
