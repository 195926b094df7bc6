#!/usr/bin/env node
// This file is committed because a fresh install does not link a bin that points into dist/.

// Each synchronous LevelDB write occupies a libuv thread, which can exhaust the default pool of four. libuv reads this
// variable on first use, so set it before loading anything else.
process.env.UV_THREADPOOL_SIZE ??= '16';
await import('../dist/main.js');
