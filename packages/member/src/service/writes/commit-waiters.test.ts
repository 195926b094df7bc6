import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Entry, Index, Term } from '@conclave/core';
import type { Applied } from '@conclave/state-machine';
import { stub } from '../../../testing/stubs.ts';
import { CommitWaiters } from './commit-waiters.ts';
import { type Intent, Mutation, type Origin } from './mutation.ts';

const ok = { type: 'put' } as const;

class Fixture {
  /** The outcome of each write, in order. */
  readonly log: string[] = [];
  readonly waiters = new CommitWaiters({
    end: ({ intent }, ending) => this.log.push(`${intent.author} ${'response' in ending && ending.response.type}`),
    overwritten: ({ intent }) => this.log.push(`${intent.author} overwritten`),
    outdated: ({ intent }) => this.log.push(`${intent.author} outdated`),
    unreviewed: ({ intent }) => this.log.push(`${intent.author} unreviewed`),
  });

  /** Adds the writes of one entry. `null` stands for the write of another member. */
  wait(index: number, term: number, ...authors: (string | null)[]): void {
    for (const [position, author] of authors.entries()) {
      const mutation = new Mutation(stub<Intent>({ author, operation: new Uint8Array() }), stub<Origin>({}), 0);
      if (author !== null) this.waiters.add(mutation, { index: index as Index, term: term as Term, position });
    }
  }

  apply(index: number, term: number, ...responses: Partial<Applied['response']>[]): void {
    for (const [position, response] of responses.entries())
      this.waiters.applied({ index, term } as Entry, { response, action: null } as Applied, position);
  }

  assertEnded(...expected: string[]): void {
    assert.deepEqual([this.log, [...this.waiters.items()]], [expected, []]);
  }
}

test('each write gets the result at its position, and only an outdated one is authorized again', () => {
  const fixture = new Fixture();
  fixture.wait(1, 1, null, 'a', null, 'b', 'c');
  fixture.apply(1, 1, ok, { type: 'error', code: 'FENCED' }, ok, { type: 'error', code: 'UNAUTHENTICATED' }, ok);
  fixture.assertEnded('a error', 'b outdated', 'c put');
});

test('all writes of an overwritten entry are retried, even if a shorter entry replaces it', () => {
  const fixture = new Fixture();
  fixture.wait(1, 1, 'a', 'b');
  fixture.wait(2, 1, null, 'c');
  fixture.wait(1, 2, 'd');
  fixture.apply(1, 2, ok);
  assert.deepEqual(fixture.log.toSorted(), ['a overwritten', 'b overwritten', 'c overwritten', 'd put']);
});

test('an entry of an older term can overwrite one of a newer term (Raft, figure 8)', () => {
  const fixture = new Fixture();
  fixture.apply(1, 1, ok);
  fixture.wait(2, 2, 'a', 'b');
  fixture.apply(2, 1, ok, ok);
  fixture.assertEnded('a overwritten', 'b overwritten');
});

test('removing a write does not shift its neighbors', () => {
  const fixture = new Fixture();
  fixture.wait(1, 1, 'a', 'b');
  assert.equal(fixture.waiters.remove(({ intent }) => intent.author === 'a').length, 1);
  fixture.apply(1, 1, { type: 'error', code: 'FENCED' }, ok);
  fixture.assertEnded('b put');
});
