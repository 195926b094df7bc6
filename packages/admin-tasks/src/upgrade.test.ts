import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessUpgrade } from './upgrade.ts';

/** Each member is written as `RELEASE/MAX_LEVEL`, or as `down`. */
function assess(level: number, ...running: string[]): string {
  const members = running.map((text, index) => {
    const [release = '', maxLevel] = text.split('/');
    const id = index + 1;
    return text === 'down' ? { id, release: null, maxLevel: null } : { id, release, maxLevel: Number(maxLevel) };
  });
  const { nextStep, phase, targetLevel } = assessUpgrade({ level, members });
  return `${phase} ${targetLevel}: ${nextStep}`;
}

test('each phase of an upgrade names its next step', () => {
  assert.match(assess(1, '1.0.0/1', '1.0.0/1'), /^complete 1/);
  assert.match(assess(1, '1.0.0/1', '1.1.0/2', '1.0.0/1'), /^mixed 2: Upgrade members 1, 3 to 1.1.0, or roll back/);
  assert.match(assess(1, '1.1.0/2', 'down'), /^unknown 2: Start or remove member 2/);
  assert.match(assess(1, '1.1.0/2', '1.1.0/2'), /^ready 2: Once you trust 1.1.0, run conclave upgrade finalize/);
  assert.match(assess(2, '1.1.0/2', '1.1.0/2'), /^complete 2/);
});

test('releases of one level are ordered by their version', () => {
  assert.match(assess(1, '1.10.0/1', '1.9.0/1'), /^mixed 1: Upgrade member 2 to 1.10.0/);
  assert.match(assess(1, '1.1.0/1', '1.1.0-rc.1/1'), /^mixed 1: Upgrade member 2 to 1.1.0,/);
  assert.match(assess(1, '1.0.0-rc.10/1', '1.0.0-rc.9/1'), /^mixed 1: Upgrade member 2 to 1.0.0-rc.10,/);
});
