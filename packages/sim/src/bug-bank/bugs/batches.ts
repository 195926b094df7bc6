import type { Bug } from '../bug.ts';

const proposer = 'member/src/service/writes/proposer.ts';
const seenIn = 'the rule that commands behave the same whether or not they share an entry';

/** Bugs in log entries that hold several commands. */
export const batchBugs: readonly Bug[] = [
  {
    name: 'positions-reversed',
    what: 'a client gets the response of another command in the same entry',
    seenIn,
    mode: 'whole members',
    edits: [
      {
        file: proposer,
        find: 'mutations.map(({ intent }) => intent)',
        replace: 'mutations.map(({ intent }) => intent).reverse()',
      },
    ],
  },
  {
    name: 'forwarded-position-lost',
    what: 'a forwarded write gets the response of the first command in its entry',
    seenIn,
    mode: 'whole members',
    edits: [
      {
        file: proposer,
        find: 'end(mutation, { index, term, position })',
        replace: 'end(mutation, { index, term, position: 0 })',
      },
    ],
  },
  {
    name: 'waiters-dropped-with-first-response',
    what: 'only one write of a shared entry is completed',
    seenIn,
    mode: 'whole members',
    edits: [
      {
        file: 'member/src/service/writes/commit-waiters.ts',
        find: '--awaited.count === 0',
        replace: '--awaited.count >= 0',
      },
    ],
  },
  {
    name: 'events-of-first-command-only',
    what: 'watches miss all but the first put of a shared entry',
    seenIn,
    mode: 'whole members',
    edits: [
      {
        file: 'member/src/replication/applier.ts',
        find: 'events.applied(entry, result, position)',
        replace: 'events.applied(entry, position === 0 ? result : { ...result, events: null }, position)',
      },
    ],
  },
  {
    name: 'revocation-checked-once-per-entry',
    what: 'a revoked write takes effect if it is not the first command of its entry',
    seenIn,
    mode: 'changing rules',
    edits: [
      {
        file: 'state-machine/src/apply.ts',
        find: 'checkRevocation(state.rules.current, command);',
        replace: 'if (command === entry.payload.commands[0]) checkRevocation(state.rules.current, command);',
      },
    ],
  },
];
