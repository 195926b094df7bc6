// The child process of `Validator`. It answers each message with its problem or `null`.
import { Worker } from 'node:worker_threads';
import type { Validation } from './review.ts';
import { validate } from './validate.ts';

/** The limit of the heap does not cover V8's compiler of regular expressions, so the whole process has one too. */
const maxResidentBytes = process.memoryUsage.rss() + Number(process.argv[2]) * 2 ** 20;
// While a schema keeps this thread busy, only another one can notice that limit, or that the member was killed.
const watchdog = `setInterval(() => {
  if (process.ppid !== ${process.ppid}) process.kill(process.pid, 'SIGKILL');
  if (process.memoryUsage.rss() > ${maxResidentBytes}) process.kill(process.pid, 'SIGABRT');
}, 50)`;
new Worker(watchdog, { eval: true, execArgv: [] }).unref();

process.on(
  'message',
  (validation: Validation) => void validate(validation).then((problem) => process.send?.({ problem })),
);
// The time limit of the first validation starts with this message.
process.send?.({ problem: null });
