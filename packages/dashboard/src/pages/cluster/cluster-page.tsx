import { assessUpgrade, type TermCause, type TermRecord } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { latestSamples, termHistory } from '../../cluster/stats.ts';
import { type ClusterStatus, problems, status } from '../../cluster/status.ts';
import { Empty } from '../../design/feedback.tsx';
import { formatBytes, formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Clock, nowMs, Since } from '../../design/time.tsx';
import { MemberLabel, memberColor } from '../../member-label.tsx';
import { summarizeSamples } from './health.ts';
import { AddMember } from './member-dialogs.tsx';
import { Members } from './members.tsx';
import { Problems } from './problems.tsx';

export function ClusterPage(): JSX.Element {
  const cluster = status.value;
  const [isAdding, setAdding] = useState(false);
  return (
    <>
      <div class="page-head">
        <h1>Cluster</h1>
        {may.value.isAdmin ? (
          <button type="button" class="button side" onClick={() => setAdding(true)}>
            <Icon name="add" />
            Add member
          </button>
        ) : null}
      </div>
      {cluster === null ? (
        <Empty title="Connecting…">Waiting for a member to respond.</Empty>
      ) : (
        <>
          <Problems cluster={cluster} />
          <div class={`cluster-state ${problems.value === null ? 'stale' : ''}`}>
            <Summary cluster={cluster} />
            <Upgrade cluster={cluster} />
            <Members cluster={cluster} />
            <Terms />
          </div>
        </>
      )}
      {isAdding ? <AddMember onClose={() => setAdding(false)} /> : null}
    </>
  );
}

function Summary({ cluster }: { readonly cluster: ClusterStatus }): JSX.Element {
  const { leader, members, term } = cluster;
  const electedMs = termHistory.value.find((record) => record.term === term)?.sinceMs;
  const { connections, fullestDisk } = summarizeSamples(cluster, latestSamples.value);
  const voters = members.filter(({ membership }) => membership === 'voter');
  const reachable = voters.filter(({ role }) => role !== 'unreachable').length;
  const needed = Math.floor(voters.length / 2) + 1;
  return (
    <dl class="summary panel">
      <div>
        <dt>Leader</dt>
        <dd>
          {leader === null ? <span class="bad">none</span> : <MemberLabel id={leader} />}
          {leader === null || electedMs === undefined ? null : (
            <small>
              for <Since timeMs={electedMs} />
            </small>
          )}
        </dd>
      </div>
      <div>
        <dt>Voters online</dt>
        <dd class={reachable < needed ? 'bad' : reachable < voters.length ? 'warn' : ''}>
          {reachable} of {voters.length}
          <small>{reachable < needed ? `${needed} needed` : `${reachable - needed} can fail`}</small>
        </dd>
      </div>
      <div>
        <dt>Least free disk</dt>
        <dd class={fullestDisk?.member.diskLow ? 'warn' : ''}>
          {fullestDisk === null ? '–' : formatBytes(fullestDisk.freeBytes)}
          <small>{fullestDisk?.member.name}</small>
        </dd>
      </div>
      <div>
        <dt>Client connections</dt>
        <dd>{connections === null ? '–' : formatCount(connections)}</dd>
      </div>
    </dl>
  );
}

/** Shows the next step while an upgrade is under way. */
function Upgrade({ cluster }: { readonly cluster: ClusterStatus }): JSX.Element | null {
  const { nextStep, phase, targetLevel } = assessUpgrade(cluster);
  if (phase !== 'mixed' && targetLevel === cluster.level) return null;
  return (
    <section class="panel" aria-labelledby="upgrade">
      <header>
        <h2 id="upgrade">Upgrade in progress</h2>
      </header>
      <p class="body">{nextStep}</p>
    </section>
  );
}

const causes: Readonly<Record<TermCause, string>> = {
  started: 'Elected after startup.',
  requested: 'An operator requested a transfer.',
  shutdown: 'The previous leader shut down.',
  leaving: 'The previous leader was removed from the voters.',
  diskLow: "The previous leader's disk was nearly full.",
  diskStalled: "The previous leader's disk stalled.",
  disconnected: 'The previous leader disconnected.',
  silent: 'The previous leader went silent.',
  unknown: 'Cause unknown.',
};

const maxTerms = 8;

function Terms(): JSX.Element | null {
  const terms = termHistory.value;
  if (terms.length === 0) return null;
  const newestFirst = terms.toReversed().slice(0, maxTerms);
  return (
    <section class="panel" aria-labelledby="terms">
      <header>
        <h2 id="terms">Leadership history</h2>
      </header>
      <div class="body stack">
        <Timeline terms={newestFirst.toReversed()} />
        <ol class="rows terms">
          {newestFirst.map(({ cause, leader, sinceMs, term }, index) => (
            <li key={term}>
              <Clock timeMs={sinceMs} />
              <MemberLabel id={leader} />
              <p>
                {causes[cause]} <span class="muted">Term {formatCount(term)}</span>
              </p>
              <span class="muted side">{index === 0 ? [<Since key="since" timeMs={sinceMs} />, ' so far'] : null}</span>
            </li>
          ))}
        </ol>
      </div>
    </section>
  );
}

/** Keeps very short terms visible. */
const minShare = 0.015;

function Timeline({ terms }: { readonly terms: readonly TermRecord[] }): JSX.Element {
  const lengths = terms.map(({ sinceMs }, index) => Math.max(1, (terms[index + 1]?.sinceMs ?? nowMs.value) - sinceMs));
  const total = lengths.reduce((sum, length) => sum + length, 0);
  return (
    <div class="timeline" aria-hidden="true">
      {terms.map(({ leader, term }, index) => (
        <span
          key={term}
          style={{
            flexGrow: Math.max(minShare, (lengths[index] ?? 0) / total),
            background: `var(${memberColor(leader)})`,
          }}
        />
      ))}
    </div>
  );
}
