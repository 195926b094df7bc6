import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../settings.ts';
import { RequestTables, RequestWindow } from './request-window.ts';

let nextPort = 1;

function createWindow(tables = new RequestTables(), host = 'a'): RequestWindow {
  return new RequestWindow(tables, { client: host, connection: nextPort++ });
}

/** Starts requests until the window is full. Returns the functions that complete them. */
function flood(window: RequestWindow, bytes = 1): (() => void)[] {
  const completions: (() => void)[] = [];
  while (window.hasRoom(bytes)) completions.push(window.enter(bytes));
  return completions;
}

test('a sole connection gets the whole window that the welcome announces, and no more', () => {
  assert.equal(flood(createWindow()).length, bounds.windowRequests);
  assert.equal(flood(createWindow(), bounds.windowBytes / 8).length, 8);
});

test('a completed request makes room for one more, even if it is reported twice', () => {
  const window = createWindow();
  const [complete] = flood(window);
  complete?.();
  complete?.();
  assert.equal(flood(window).length, 1);
});

test('closing a connection releases its share of pending requests', () => {
  const tables = new RequestTables();
  const window = createWindow(tables);
  const complete = window.enter(bounds.windowBytes);
  assert.equal(tables.bytes.taken, bounds.windowBytes / bounds.requestBlockBytes);
  window.close();
  complete();
  assert.equal(tables.bytes.taken, 0);
});

test('flooding connections get smaller windows, and a quiet connection is still served', () => {
  for (const bytes of [1, 100_000]) {
    const tables = new RequestTables();
    const sent = Array.from({ length: 200 }, () => flood(createWindow(tables), bytes).length);
    const [first, last] = [sent[0] ?? 0, sent.at(-1) ?? 0];
    assert.equal(last < first / 10, true, `the first ${first}, the last ${last}`);
    assert.equal(flood(createWindow(tables), 100).length >= bounds.requestBlock, true);
    assert.equal(flood(createWindow(tables, 'b'), bytes).length > last, true, 'another host has a share of its own');
  }
});

test('a connection has room again when its requests complete, however much others use', () => {
  const tables = new RequestTables();
  for (let i = 0; i < 200; i++) flood(createWindow(tables));
  const window = createWindow(tables);
  for (const complete of flood(window)) complete();
  assert.equal(window.hasRoom(1), true);
});

test('ten thousand connections of one host with a few requests each have room', () => {
  const tables = new RequestTables();
  for (let i = 0; i < 10_000; i++) {
    const window = createWindow(tables);
    for (let request = 0; request < 10; request++) window.enter(1_000);
    assert.equal(window.hasRoom(1_000), true);
  }
});
