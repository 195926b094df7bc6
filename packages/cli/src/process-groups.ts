// Finds the process groups of a Unix session. Linux has each process's session in /proc. The `ps` of macOS does not
// show it, so there the search follows parents, and misses a group whose parent has exited.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

const hasProc = existsSync('/proc/self/stat');
const psFlags = '-A -o pid= -o ppid= -o pgid= -o stat=';
const psTimeoutMs = 1_000;

/**
 * Returns the groups of a session.
 *
 * @param known Groups that an earlier call has found.
 */
export function listGroups(session: number, known: readonly number[]): number[] {
  return [...new Set([session, ...(hasProc ? searchProc(session) : followParents([session, ...known]))])];
}

/** Shell code that prints the groups of `$session`, as `listGroups` finds them. */
export const listGroupsScript: string = hasProc
  ? `for file in /proc/[0-9]*/stat; do
      read -r stat < "$file" && set -- \${stat##*) } && [ "$4" = "$session" ] && echo "$3"
    done`
  : `ps ${psFlags} | awk -v session="$session" '
      function visit(id, pid) {
        if (seen[id]++) return
        print id
        for (pid in parent) if (group[parent[pid]] == id) visit(group[pid])
      }
      { group[$1] = $3 }
      $4 !~ /s/ { parent[$1] = $2 }
      END { visit(session) }'`;

/** Returns whether EPERM for a group only means that its processes are zombies or exiting, as it can on macOS. */
export function isZombieGroup(id: number): boolean {
  return !hasProc && (listProcesses()?.every(({ group, state }) => group !== id || /[ZE]/.test(state)) ?? false);
}

function searchProc(session: number): number[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.flatMap((pid) => {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      // The program's name can contain anything. The state, parent, group and session follow it.
      const [group, owner] = stat.slice(stat.lastIndexOf(') ')).split(' ').slice(3);
      return Number(owner) === session ? [Number(group)] : [];
    } catch {
      // The process has exited, or is hidden from this user.
      return [];
    }
  });
}

function followParents(known: readonly number[]): Set<number> {
  const processes = listProcesses() ?? [];
  const groupsByPid = new Map(processes.map(({ group, pid }) => [pid, group]));
  // The flag `s` marks a process that has started its own session.
  const candidates = processes.filter(({ state }) => !state.includes('s'));
  const groups = new Set(known);
  // The loop also visits the groups that it adds.
  for (const id of groups) {
    for (const { group, parent } of candidates) if (groupsByPid.get(parent) === id) groups.add(group);
  }
  return groups;
}

/** Returns `null` if `ps` fails. */
function listProcesses(): { pid: number; parent: number; group: number; state: string }[] | null {
  const { status, stdout } = spawnSync('ps', psFlags.split(' '), { encoding: 'utf8', timeout: psTimeoutMs });
  if (status !== 0) return null;
  return [...stdout.matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S+)/gm)].map(([, pid, parent, group, state = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    state,
  }));
}
