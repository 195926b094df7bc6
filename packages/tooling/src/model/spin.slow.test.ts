// Checks the model of P3 with Spin, and shows that it needs each of its rules.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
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
/** Only a TTL without checkpoints gets reprieves. */
const reprieved = '-DCLIENTS=1 -DTTL=2 -DLOG=2 -DCHECKPOINTS=false -DEXTENSION=1';
/** The rules whose counterexamples need two different checkpoints, an extension or a reprieve. */
const boundsByRule: Readonly<Record<string, string>> = {
  KeepCheckpointInFlight: anyRival,
  LoggedTtl: extended,
  TtlAtSend: extended,
  ReprieveBeforeDeadline: reprieved,
  ReprieveKeepsTtl: reprieved,
  ConfirmBeforeTimeout: reprieved,
};

const maxDepth = 1_000_000;
const maxMemoryMiB = 1_500;
const hashTableBits = 23;

const directory = temporaryDirectory();
after(() => directory[Symbol.dispose]());

/** Generates and compiles a verifier, and returns its folder. */
async function compile(flags: string, gccFlags: readonly string[], text = modelText): Promise<string> {
  const options = { cwd: mkdtempSync(join(directory.path, 'verifier-')) };
  writeFileSync(join(options.cwd, 'lock.pml'), text);
  // -o3 keeps Spin from merging statements, which would hide the unreached ones.
  await run('spin', [...flags.split(' '), '-o3', '-a', 'lock.pml'], options);
  await run('gcc', [...gccFlags, '-DSAFETY', '-DNOREDUCE', `-DMEMLIM=${maxMemoryMiB}`, '-opan', 'pan.c'], options);
  return options.cwd;
}

/** Runs a verifier, and returns its report. */
async function verify(cwd: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
  return (await run('./pan', [`-m${maxDepth}`, `-w${hashTableBits}`], { cwd, env })).stdout;
}

/** Compiling takes longer than most searches, so one verifier per bounds learns at run time which rule to remove. */
const verifiersByBounds = new Map<string, string>();
const modelWithoutAnyRule = `#define WITHOUT c_expr { REMOVED }\n${modelText}`;
/** Spin allows no function call in `c_expr`, so the compiler inserts it. */
const removedRule = '-DREMOVED=atoi(getenv("WITHOUT"))';

async function verifyWithout(rule: string | null, bounds: string): Promise<string> {
  const verifier = verifiersByBounds.get(bounds) ?? (await compile(bounds, ['-O1', removedRule], modelWithoutAnyRule));
  verifiersByBounds.set(bounds, verifier);
  // Spin numbers the values of an mtype from the last to the first, starting at 1.
  return verify(verifier, { WITHOUT: `${rule === null ? 0 : rules.length - rules.indexOf(rule)}` });
}

for (const bounds of [twoClients, anyRival, extended, reprieved, small]) {
  test(`P3 holds in every state of the model with ${bounds}`, { skip }, async () => {
    const report = await verify(await compile(bounds, [bounds === small ? '-O0' : '-O2']));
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

test('the verifier that removes rules finds nothing if it removes none', { skip }, async () => {
  assert.match(await verifyWithout(null, small), /errors: 0$/m);
});

for (const rule of rules) {
  test(`without the rule ${rule}, the model violates P3`, { skip }, async () => {
    const report = await verifyWithout(rule, boundsByRule[rule] ?? small);
    assert.match(report, /^pan:1: assertion violated/m);
  });
}
