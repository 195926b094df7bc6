export function channelOf(version: string, published: readonly string[]): 'latest' | 'next';
