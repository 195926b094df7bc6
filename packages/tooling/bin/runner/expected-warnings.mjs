// Preloaded into each test process. Hides the warnings that tests may cause. Any other Node.js warning fails the run.
const emitWarning = process.emitWarning.bind(process);
const printError = console.error.bind(console);

// Node.js 20 and 22 call the mock timers of node:test experimental. `--disable-warning` could only hide all warnings
// about experimental features, including those that the product causes.
process.emitWarning = (warning, ...details) => {
  if (!String(warning).startsWith('The MockTimers API is an experimental feature')) emitWarning(warning, ...details);
};

// The SDK reports each long outage, and many tests cause one on purpose.
console.error = (...values) => {
  if (values[0] !== 'conclave: reconnecting:') printError(...values);
};
