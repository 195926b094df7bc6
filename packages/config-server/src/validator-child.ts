// The child process of `Validator`. It answers each message with its problem or `null`.
import { Worker } from 'node:worker_threads';
import type { Validation } from './review.ts';
import { validate } from './validate.ts';

// If the member is killed while a schema keeps this thread busy, only another thread can end the process.
const watchdog = `setInterval(() => process.ppid === ${process.ppid} || process.kill(process.pid, 'SIGKILL'), 1000)`;
new Worker(watchdog, { eval: true, execArgv: [] }).unref();

process.on(
  'message',
  (validation: Validation) => void validate(validation).then((problem) => process.send?.({ problem })),
);
// The time limit of the first validation starts with this message.
process.send?.({ problem: null });
