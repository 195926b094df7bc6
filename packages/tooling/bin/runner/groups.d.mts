export const prefixesByGroup: Readonly<Record<string, readonly string[]>>;
export function groupOf(path: string): string;
export function isSlow(path: string): boolean;
