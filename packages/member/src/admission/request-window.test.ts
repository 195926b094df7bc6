import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../settings.ts';
import { RequestTables, RequestWindow } from './request-window.ts';

let nextPort = 1;

function connected(tables = new RequestTables(), host = 'a'): RequestWindow {
  return new RequestWindow(tables, { host, port: nextPort++ });
}

/** Starts requests until the window is full. Returns the functions that answer them. */
function flood(window: RequestWindow, bytes = 1): (() => void)[] {
  const answers: (() => void)[] = [];
  while (window.hasRoom(bytes)) answers.push(window.enter(bytes));
  return answers;
}

test('a connection that is alone gets the whole window that the welcome announces, and no more', () => {
  assert.equal(flood(connected()).length, bounds.windowRequests);
  assert.equal(flood(connected(), bounds.windowBytes / 8).length, 8);
});

test('an answer makes room for one request, even if it is reported twice', () => {
  const window = connected();
  const [answered] = flood(window);
  answered?.();
  answered?.();
  assert.equal(flood(window).length, 1);
});

test('the requests of a closed connection do not count any more', () => {
  const tables = new RequestTables();
  const window = connected(tables);
  const answered = window.enter(bounds.windowBytes);
  assert.equal(tables.bytes.taken, bounds.windowBytes / bounds.requestBlockBytes);
  window.close();
  answered();
  assert.equal(tables.bytes.taken, 0);
});

test('connections that flood get smaller windows, and one that does not is served all the same', () => {
  for (const bytes of [1, 100_000]) {
    const tables = new RequestTables();
    const sent = Array.from({ length: 200 }, () => flood(connected(tables), bytes).length);
    const [first, last] = [sent[0] ?? 0, sent.at(-1) ?? 0];
    assert.equal(last < first / 10, true, `the first ${first}, the last ${last}`);
    assert.equal(flood(connected(tables), 100).length >= bounds.requestBlock, true);
    assert.equal(flood(connected(tables, 'b'), bytes).length > last, true, 'another host has a share of its own');
  }
});

test('a connection has room again when its requests are answered, however little room others leave', () => {
  const tables = new RequestTables();
  for (let at = 0; at < 200; at++) flood(connected(tables));
  const window = connected(tables);
  for (const answered of flood(window)) answered();
  assert.equal(window.hasRoom(1), true);
});

test('ten thousand connections of one host with a few requests each have room', () => {
  const tables = new RequestTables();
  for (let at = 0; at < 10_000; at++) {
    const window = connected(tables);
    for (let request = 0; request < 10; request++) window.enter(1_000);
    assert.equal(window.hasRoom(1_000), true);
  }
});
