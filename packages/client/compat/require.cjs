// The entry point for `require`. It loads the same ES module as `import`, and explains why if that is impossible.
try {
  module.exports = require('../bundle/index.js');
} catch (cause) {
  const advice = adviseOn(cause);
  throw advice === null ? cause : new Error(advice);
}

function adviseOn({ code, name }) {
  if (typeof jest !== 'undefined' && (name === 'SyntaxError' || code === 'ERR_REQUIRE_ESM')) {
    return (
      '@conclave/client is an ES module, so Jest must transform it: set transform and transformIgnorePatterns as ' +
      'shown under "Build tools" in docs/reference/sdk.md.'
    );
  }
  if (code !== 'ERR_REQUIRE_ESM') return null;
  return (
    "require('@conclave/client') needs Node.js 20.19+ or 22.12+ (not 21) with require() of ES modules enabled, " +
    `but this is Node.js ${process.versions.node} without it.`
  );
}
