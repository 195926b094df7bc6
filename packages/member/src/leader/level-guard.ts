import type { MemberId } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { Directory } from '../peers/directory.ts';
import type { MemberReports } from '../replication/member-reports.ts';

/**
 * Decides how far the cluster level may rise, from the members' recent reports.
 *
 * A member can be rolled back just after its last report. It then stops when it learns the new level, with its data
 * intact. The leader asks right before it proposes the level, which keeps that window short.
 */
export class LevelGuard {
  readonly #context: MemberContext;
  readonly #directory: Directory;
  readonly #reports: MemberReports;

  constructor(context: MemberContext, directory: Directory, reports: MemberReports) {
    this.#context = context;
    this.#directory = directory;
    this.#reports = reports;
  }

  /** The level of a new cluster: the highest that the running founders support. Those that start later must follow. */
  get foundingLevel(): number {
    return Math.min(...this.#members.flatMap((id) => this.#reports.get(id)?.maxLevel ?? []));
  }

  /** Returns why the cluster must not rise to `level` now, or `null` if it may. */
  refusal(level: number): string | null {
    const { lastRepair, level: current } = this.#context.machine;
    if (level <= current) return null;
    if (lastRepair?.isOpen === true) return `the repair of member ${lastRepair.successor} is open: wait, or remove it`;
    for (const id of this.#members) {
      const report = this.#reports.get(id);
      if (report === null) return `member ${id} is unreachable and may not support level ${level}: start or remove it`;
      if (report.maxLevel < level) return `member ${id} supports up to level ${report.maxLevel}, not level ${level}`;
    }
    return null;
  }

  /** Learners and joining members count too, because they apply the same log. */
  get #members(): MemberId[] {
    return [this.#context.settings.id, ...this.#directory.members.map(({ id }) => id)];
  }
}
