// The child process of `Validator`. It sends one answer for each question.
import { Worker } from 'node:worker_threads';
import { describeChanges, summarizeChanges } from '@conclave/config/internal';
import { validate } from './validate.ts';
import type { Answer, Question } from './validator.ts';

const startBytes = process.memoryUsage.rss();
/** The limit of the heap does not cover V8's compiler of regular expressions, so the whole process has one too. */
const maxResidentBytes = startBytes + Number(process.argv[2]) * 2 ** 20;
// While a schema keeps this thread busy, only another one can notice that limit, or that the member was killed.
const watchdog = `setInterval(() => {
  if (process.ppid !== ${process.ppid}) process.kill(process.pid, 'SIGKILL');
  if (process.memoryUsage.rss() > ${maxResidentBytes}) process.kill(process.pid, 'SIGABRT');
}, 50)`;
new Worker(watchdog, { eval: true, execArgv: [] }).unref();

async function answer(question: Question): Promise<Answer['result']> {
  if ('validation' in question) return validate(question.validation);
  const { after, before } = question.comparison;
  return summarizeChanges(describeChanges(before, after));
}

function send(result: Answer['result']): void {
  process.send?.({ result, grownBytes: process.memoryUsage.rss() - startBytes } satisfies Answer);
}

process.on('message', (question: Question) => void answer(question).then(send));
// The time limit of the first validation starts with this message.
send(null);
