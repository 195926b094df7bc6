import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CommandNotStarted, exitCode } from './exit.ts';

test('a missing interpreter is distinguished from a missing command', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'conclave-exit-'));
  const script = join(folder.path, 'script');
  writeFileSync(script, '#!/no/such/interpreter\n', { mode: 0o755 });
  const missing = Object.assign(new Error('spawn ENOENT'), { code: 'ENOENT' });
  assert.match(new CommandNotStarted(script, missing).message, /interpreter/);
  const none = new CommandNotStarted(join(folder.path, 'none'), missing);
  assert.match(none.message, /command not found$/);
  assert.equal(none.exitCode, exitCode.notFound);
});
