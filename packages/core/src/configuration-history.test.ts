import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configurationOf, emptyConfiguration, encodeConfiguration, noContext } from './configuration.ts';
import { ConfigurationHistory } from './configuration-history.ts';
import {
  type BootState,
  type Configuration,
  type Entry,
  EntryKind,
  type Index,
  type MemberId,
  type Term,
} from './types.ts';

const i = (index: number): Index => index as Index;
const withVoters = (...voters: readonly number[]): Configuration => configurationOf(voters as MemberId[]);

function entry(index: number, configuration: Configuration): Entry {
  const data = encodeConfiguration({ configuration, context: noContext });
  return { index: i(index), term: 1 as Term, kind: EntryKind.Configuration, data };
}

const position = { index: i(3), term: 1 as Term };

function historyOf(configuration: Configuration, entries: readonly Entry[] = []): ConfigurationHistory {
  const boot: Pick<BootState, 'applied' | 'configuration' | 'entries'> = {
    applied: position.index,
    configuration,
    entries,
  };
  return new ConfigurationHistory(boot as BootState);
}

test('a configuration takes effect at the index of its entry', () => {
  const history = historyOf(withVoters(1), [entry(5, withVoters(1, 2))]);
  history.append(entry(8, withVoters(2)));
  assert.deepEqual(
    [3, 4, 5, 7, 8, 9].map((index) => history.at(i(index)).voters),
    [[1], [1], [1, 2], [1, 2], [2], [2]],
  );
  assert.deepEqual(history.latest, withVoters(2));
  assert.equal(history.latestIndex, 8);
});

test('truncation reverts to the previous configuration (Raft §6)', () => {
  const history = historyOf(withVoters(1), [entry(5, withVoters(1, 2)), entry(8, withVoters(2))]);
  history.truncateFrom(i(8));
  assert.deepEqual(history.latest, withVoters(1, 2));
  history.truncateFrom(i(4));
  assert.deepEqual(history.latest, withVoters(1));
});

test('configuration entries covered by the checkpoint are ignored at boot', () => {
  const history = historyOf(withVoters(1, 2), [entry(2, withVoters(9)), entry(3, withVoters(9))]);
  assert.deepEqual(history.latest, withVoters(1, 2));
});

test('a snapshot replaces the configuration history (openraft #1808)', () => {
  const history = historyOf(withVoters(1), [entry(5, withVoters(1, 2))]);
  history.resetTo(i(20), withVoters(7));
  assert.deepEqual(history.latest, withVoters(7));
  assert.throws(() => history.at(i(19)), /no configuration is known/);
});

test('compaction keeps the configuration in effect at the checkpoint and drops older ones', () => {
  const history = historyOf(emptyConfiguration, [
    entry(5, withVoters(1)),
    entry(6, withVoters(2)),
    entry(9, withVoters(3)),
  ]);
  history.compactTo(i(7));
  assert.deepEqual(history.at(i(7)), withVoters(2));
  assert.throws(() => history.at(i(5)), /no configuration is known/);
});
