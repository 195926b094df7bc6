// Preloaded into each test process. Hides the warnings that tests may cause. Any other Node.js warning fails the run.
const emitWarning = process.emitWarning.bind(process);
const printError = console.error.bind(console);

// Older versions of Node.js call these two experimental. `--disable-warning` could only hide all warnings about
// experimental features, including those that the product causes.
process.emitWarning = (warning, ...details) => {
  const isExpected = /^(The MockTimers API|v8\.queryObjects\(\)) is an experimental feature/.test(String(warning));
  if (!isExpected) emitWarning(warning, ...details);
};

// The SDK reports each long outage, and many tests cause one on purpose.
console.error = (...values) => {
  if (values[0] !== 'conclave: reconnecting:') printError(...values);
};
