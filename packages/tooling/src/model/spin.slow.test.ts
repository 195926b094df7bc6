// Checks the model of P3 with Spin, and shows that it needs each of its rules.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { modelText, rules } from './lock-model.ts';

const skip = requires('spin', 'gcc');
const run = promisify(execFile);

const twoClients = '-DCLIENTS=2 -DTTL=2 -DLOG=2 -DCHECKPOINTS=false';
const anyRival = '-DCLIENTS=1 -DTTL=3 -DLOG=3 -DCHECKPOINTS=true';
/** Has room for most counterexamples, and is searched much faster. */
const small = '-DCLIENTS=1 -DTTL=2 -DLOG=2 -DCHECKPOINTS=true';
const extended = `${small} -DEXTENSION=1`;
/** The rules whose counterexamples need two different checkpoints, and thus a TTL of three ticks, or an extension. */
const boundsByRule: Readonly<Record<string, string>> = {
  KeepCheckpointInFlight: anyRival,
  LoggedTtl: extended,
  TtlAtSend: extended,
};

const maxDepth = 1_000_000;
const maxMemoryMiB = 1_500;
const hashTableBits = 23;

/** Generates, compiles and runs a verifier, and returns its report. */
async function verify(flags: string): Promise<string> {
  using directory = temporaryDirectory();
  const options = { cwd: directory.path };
  writeFileSync(join(directory.path, 'lock.pml'), modelText);
  // -o3 keeps Spin from merging statements, which would hide the unreached ones.
  await run('spin', [...flags.split(' '), '-o3', '-a', 'lock.pml'], options);
  const optimization = flags.startsWith(small) ? '-O0' : '-O2';
  await run('gcc', [optimization, '-DSAFETY', '-DNOREDUCE', `-DMEMLIM=${maxMemoryMiB}`, '-opan', 'pan.c'], options);
  return (await run('./pan', [`-m${maxDepth}`, `-w${hashTableBits}`], options)).stdout;
}

for (const bounds of [twoClients, anyRival, extended, small]) {
  test(`P3 holds in every state of the model with ${bounds}`, { skip }, async () => {
    const report = await verify(bounds);
    assert.match(report, /errors: 0$/m, `Spin found a counterexample:\n${report}`);
    // Spin also reports no errors after a lossy search, or one that ran out of depth or memory.
    assert.match(report, /^Full statespace search/m);
    assert.doesNotMatch(report, /Search not completed|depth too small|out of memory|MEMLIM/);
    const unreached = [...report.matchAll(/lock\.pml:(\d+), state \d+, (?!"-end-")/g)];
    assert.deepEqual(
      unreached.map(([, line]) => /reach\(.*\)/.exec(modelText.split('\n')[Number(line) - 1] ?? '')?.[0]),
      ['reach(trustsLock && isFree)'],
    );
  });
}

for (const rule of rules) {
  test(`without the rule ${rule}, the model violates P3`, { skip }, async () => {
    const report = await verify(`${boundsByRule[rule] ?? small} -DWITHOUT=${rule}`);
    assert.match(report, /^pan:1: assertion violated/m);
  });
}
