// Preload with `node --import` to shift the wall clock of a process. The monotonic clock is unaffected.
// The offset in milliseconds is read from the file named by CONCLAVE_TEST_WALL_CLOCK, at startup and on SIGUSR2.
import { readFileSync } from 'node:fs';

const file = process.env.CONCLAVE_TEST_WALL_CLOCK ?? '';
const RealDate = Date;
const realNow = Date.now.bind(Date);
let aheadMs = 0;

function read() {
  aheadMs = Number(readFileSync(file, 'utf8'));
}

globalThis.Date = class Date extends RealDate {
  constructor(...args) {
    if (args.length === 0) super(realNow() + aheadMs);
    else super(...args);
  }

  static now() {
    return realNow() + aheadMs;
  }
};

read();
process.on('SIGUSR2', () => {
  read();
  // The test waits for this line.
  process.stderr.write(`wall clock ahead by ${aheadMs}\n`);
});
