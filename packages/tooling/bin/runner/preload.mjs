// Preloaded into each test process, and into the programs that inherit its flags.

// The SDK reports each long outage, and many tests cause one on purpose.
const printError = console.error.bind(console);
console.error = (...values) => {
  if (values[0] !== 'conclave: reconnecting:') printError(...values);
};

// Only a process that runs from source pays for tsx (see bundled-tests.mjs).
const bundles = process.env.CONCLAVE_TEST_BUNDLES;
if (bundles === undefined || !process.argv[1]?.startsWith(bundles)) await import('tsx');
