// Formats the cells and rows of the tables that `conclave auth` prints.

export function formatTime(time: Date | null): string {
  return time === null ? 'never' : time.toISOString().replace(/\.\d+/, '');
}

/** Returns one table row per value, with the label on the first. */
export function labeledRows(label: string, values: readonly string[]): string[][] {
  return (values.length === 0 ? ['none'] : values).map((value, i) => [i === 0 ? label : '', value]);
}
