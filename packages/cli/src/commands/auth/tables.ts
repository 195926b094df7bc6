// Formats the cells and rows of the tables about access rules.

export function formatTime(time: Date | null): string {
  return time === null ? 'never' : time.toISOString().replace(/\.\d+/, '');
}

/** Returns one table row per value, with the label on the first. */
export function labeledRows(label: string, values: readonly string[]): string[][] {
  return (values.length === 0 ? ['none'] : values).map((value, i) => [i === 0 ? label : '', value]);
}
