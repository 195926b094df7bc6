import type { Bug } from '../bug.ts';

/** Bugs that leave the cluster intact but mislead the application. See docs/reference/contract.md. */
const planted: readonly Bug[] = [
  {
    name: 'watch-resolves-before-start',
    what: 'watch() resolves before a member has created the watch',
    seenIn: 'Conclave before 1.0',
    edits: [
      {
        file: 'client/src/watch/watcher.ts',
        find: '    await watcher.started(',
        replace: "    if (options.initial === 'snapshot') await watcher.started(",
      },
    ],
  },
  {
    name: 'observer-resolves-before-start',
    what: 'observe() resolves before it has read the current leader',
    seenIn: 'Conclave before 1.0',
    edits: [
      {
        file: 'client/src/watch/watcher.ts',
        find: '    await watcher.started(',
        replace: "    if (options.initial !== 'snapshot') await watcher.started(",
      },
    ],
  },
  {
    name: 'lost-lock-says-not-applied',
    what: 'withLock() invites a retry after it has lost the lock during the work',
    seenIn: 'Conclave before 1.0',
    onlyWith: 'tasks',
    edits: [
      {
        file: 'formats/src/errors.ts',
        find: "(code === 'LOCK_LOST' ? 'unknown' : 'not-applied')",
        replace: "'not-applied'",
      },
    ],
  },
  {
    name: 'inner-error-says-not-applied',
    what: 'withLock() passes on the outcome of a call within the work',
    seenIn: 'Conclave before 1.0',
    onlyWith: 'tasks',
    edits: [
      {
        file: 'client/src/lock/work.ts',
        find: 'throw withUnknownOutcome(error);',
        replace: 'throw error ?? withUnknownOutcome(error);',
      },
    ],
  },
  {
    name: 'canceled-job-says-not-applied',
    what: 'once() invites a retry after a shutdown has interrupted the job',
    seenIn: 'the contract: not-applied means that a retry is safe',
    onlyWith: 'tasks',
    edits: [
      {
        file: 'client/src/jobs/once.ts',
        find: 'throw withUnknownOutcome(error);',
        replace: 'throw error ?? withUnknownOutcome(error);',
      },
    ],
  },
  {
    name: 'aborted-job-counts-as-done',
    what: 'a job that returns early because of its signal is recorded as done',
    seenIn: 'Conclave before 1.0',
    onlyWith: 'tasks',
    edits: [{ file: 'client/src/jobs/turn.ts', find: '      scope.signal.throwIfAborted();\n', replace: '' }],
  },
  {
    name: 'resume-runs-missed-firings',
    what: 'a job that is resumed catches up on the firings of its pause',
    seenIn: "Kubernetes' CronJob, when it is no longer suspended",
    onlyWith: 'tasks',
    edits: [
      {
        file: 'client/src/jobs/cron-planner.ts',
        find: 'if (resumedAt !== null) return',
        replace: 'if (resumedAt !== null && isPaused) return',
      },
    ],
  },
  {
    name: 'late-job-skips-forever',
    what: 'a job that is behind records its skipped firings first, and by then it is behind again',
    seenIn: 'Conclave 1.0.0-rc.4',
    onlyWith: 'tasks',
    edits: [
      {
        file: 'client/src/jobs/cron.ts',
        find: 'const running = run && {',
        replace: 'const running = missed !== null ? null : run && {',
      },
    ],
  },
  {
    name: 'time-limit-frees-without-abort',
    what: "maxHoldMs releases a job's lock without aborting its signal",
    seenIn: "ShedLock's lockAtMostFor, which does not stop the task",
    onlyWith: 'tasks',
    edits: [
      {
        file: 'client/src/jobs/hold-context.ts',
        find: '      this.#controller.abort(this.#abortError);\n',
        replace: '',
      },
      {
        file: 'client/src/lock/work.ts',
        find: 'throw held.signal.reason;',
        replace: "throw held.signal.reason ?? new ConclaveError('LOCK_LOST', 'too slow');",
      },
    ],
  },
];

export const contractBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'whole members' }));
