// The child process of `Validator`. It sends one answer for each question.
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { describeChanges, summarizeChanges } from '@conclave/config/internal';
import { validate } from './validate.ts';
import type { Answer, Assignment, Question } from './validator.ts';

/** A process can fill about 1 MiB per millisecond, so it exceeds its reservation by little. */
const watchIntervalMs = 5;

// The limit of the heap covers neither V8's compiler of regular expressions nor one huge string. While a schema keeps
// this thread busy, only another one can notice those, or that the member was killed.
const watchdog = new Worker(
  `let timer;
  require('node:worker_threads').parentPort.on('message', (maxResidentBytes) => {
    if (maxResidentBytes === null) return clearInterval(timer);
    timer = setInterval(() => {
      if (process.ppid !== ${process.ppid}) process.kill(process.pid, 'SIGKILL');
      if (process.memoryUsage.rss() > maxResidentBytes) process.kill(process.pid, 'SIGABRT');
    }, ${watchIntervalMs});
  });`,
  { eval: true, execArgv: [] },
);
await once(watchdog, 'online');
watchdog.unref();
const startBytes = process.memoryUsage.rss();

function limitResidentBytes(bytes: number | null): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
  watchdog.postMessage(bytes);
}

async function run({ question, reservedBytes }: Assignment): Promise<void> {
  limitResidentBytes(process.memoryUsage.rss() + reservedBytes);
  const result = await answer(question);
  limitResidentBytes(null);
  send(result);
}

async function answer(question: Question): Promise<Answer['result']> {
  if ('validation' in question) return validate(question.validation);
  const { after, before } = question.comparison;
  return summarizeChanges(describeChanges(before, after));
}

function send(result: Answer['result']): void {
  process.send?.({ result, grownBytes: process.memoryUsage.rss() - startBytes } satisfies Answer);
}

process.on('message', (assignment: Assignment) => void run(assignment));
// The time limit of the first validation starts with this message.
send(null);
