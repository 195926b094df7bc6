// Preloaded into each test process. Hides the one Node.js warning that tests may cause. Any other fails the run.
//
// Node.js 20 and 22 call the mock timers of node:test experimental. `--disable-warning` could only hide all warnings
// about experimental features, including those that the product causes.
const emitWarning = process.emitWarning.bind(process);

process.emitWarning = (warning, ...details) => {
  if (!String(warning).startsWith('The MockTimers API is an experimental feature')) emitWarning(warning, ...details);
};
