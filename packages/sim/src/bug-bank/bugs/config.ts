import type { Bug } from '../bug.ts';

const planted: readonly Bug[] = [
  {
    name: 'outdated-verdict-accepted',
    what: 'a verdict still counts after the policy, the release or the document has changed',
    seenIn: 'the rule that a review holds only for the revisions that it read',
    edits: [
      {
        file: 'state-machine/src/keys/review.ts',
        find: 'review?.basis.join() !== scope.basis.join()',
        replace: 'review === null',
      },
    ],
  },
  {
    name: 'namespaces-share-history',
    what: 'the documents of all namespaces have one budget of history',
    seenIn: 'an earlier Conclave, in which any application could erase the history of every team',
    edits: [
      {
        file: 'state-machine/src/keys/extended-prefixes.ts',
        find: 'configKeys.document, namespace)',
        replace: "configKeys.document, '')",
      },
    ],
  },
  {
    name: 'new-schema-skips-stored-value',
    what: 'a new schema is not checked against the value that the document already has',
    seenIn: 'review rule R1',
    edits: [
      {
        file: 'config-server/src/review.ts',
        find: 'const isNew = policy.isWritten || (',
        replace: 'const isNew = (',
      },
    ],
  },
  {
    name: 'any-transition-writes-document',
    what: 'a transaction that withdraws a release may also write any value',
    seenIn: 'review rule R5',
    edits: [
      {
        file: 'config-server/src/review.ts',
        find: "transition !== 'complete' && transition !== 'undo')",
        replace: 'transition === null)',
      },
    ],
  },
  {
    name: 'author-approves',
    what: 'an author who has the role can approve their own release',
    seenIn: 'review rule R6',
    edits: [
      {
        file: 'config/src/approval.ts',
        find: 'if (principal === release.author)',
        replace: 'if (release.author === null)',
      },
    ],
  },
  {
    name: 'candidates-withdrawn-one-by-one',
    what: 'after one document of a release is forced, a Config still shows the candidates of the others',
    seenIn: 'Conclave, where the simulator found it',
    edits: [
      {
        file: 'config/src/instance/followed-config.ts',
        find: 'releases.filter((candidates) => candidates.every(isCurrent)).flat()',
        replace: 'releases.flat().filter(isCurrent)',
      },
    ],
  },
  {
    name: 'release-split',
    what: 'a transaction may change the release of one document and leave out the others',
    seenIn: 'review rule R6',
    edits: [
      {
        file: 'config-server/src/transitions.ts',
        find: '  return compared.map((other) => {',
        replace: '  return compared.filter((other) => all.has(other)).map((other) => {',
      },
    ],
  },
  {
    name: 'restarted-instance-tries-again',
    what: 'an instance replaces the report of its crashed predecessor, and gets the candidate again',
    seenIn: 'the crash loop of Google Cloud, June 2025',
    edits: [
      {
        file: 'config/src/instance/trial.ts',
        find: '[...conditions, ...unreported.map(isFree)]',
        replace: '[...conditions, ...unreported.map(isFree).slice(0, 0)]',
      },
    ],
  },
  {
    name: 'pass-outlives-instance',
    what: 'an instance that crashes after it has passed still counts as passed',
    seenIn: 'the delayed crashes of Azure Front Door, October 2025',
    edits: [
      {
        file: 'config/src/fleet.ts',
        find: 'live.get(id)?.session !== session',
        replace: "(result === 'trying' && live.get(id)?.session !== session)",
      },
    ],
  },
  {
    name: 'departure-counts-as-pass',
    what: 'a value that makes instances exit cleanly advances, because none of them has failed',
    seenIn: 'the rule that a departure voids a pass',
    edits: [
      {
        file: 'config/src/fleet.ts',
        find: "    if (result === 'left') continue;",
        replace: "    if (result === 'left') {\n      passed++;\n      continue;\n    }",
      },
    ],
  },
  {
    name: 'candidate-cached',
    what: 'an instance saves a candidate in its cache, and could start with it after a rollback',
    seenIn: 'the rule that a cache holds only stable values',
    edits: [
      {
        file: 'client/src/config/config-handle.ts',
        find: '    this.#current = current;\n',
        replace: `    this.#current = current;
    this.#save(documents);
`,
      },
    ],
  },
  {
    name: 'reviewed-response-not-cached',
    what: 'a resent write is reviewed and applied again',
    seenIn: 'the rule that deduplication comes before the review',
    edits: [
      {
        file: 'state-machine/src/apply.ts',
        find: '  if (response !== null) {\n    if (session !== null) cacheResponse',
        replace: '  if (response !== null && context.review === null) {\n    if (session !== null) cacheResponse',
      },
    ],
  },
  {
    name: 'candidate-kept-after-rollback',
    what: 'a healthy instance keeps a candidate after its release was rolled back',
    seenIn: 'nacos#13057',
    edits: [
      {
        file: 'config/src/instance/participant.ts',
        find: '      trial.end(view.revision);\n',
        replace: '',
      },
    ],
  },
];

/** Bugs in reviews, releases and instances. Each invariant of a `--config` run catches at least one. */
export const configBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'configuration' }));
