// `@conclave/client/history`: the history of a key.
export { type HistoryOptions, type KeyHistory, type KeyRevision, listKeyHistory } from './history/key-history.ts';
