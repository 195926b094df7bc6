import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCommand, formatHelp, parseOptions } from './options.ts';

test('the printed command reproduces all options, including the defaults', () => {
  const options = parseOptions(['--workload', 'locks']);
  assert.equal(options.faults, 'holder');
  assert.deepEqual(parseOptions(formatCommand(options).replace('npm run faults -- ', '').split(' ')), options);
});

test('the help lists every option', () => {
  for (const name of Object.keys(parseOptions([]))) assert.match(formatHelp(), new RegExp(`^  --${name} `, 'm'));
});

for (const [args, message] of [
  ['--workload lock', /--workload must be one of mixed, locks, elections, config, session, adapters, got "lock"/],
  ['--faults toString', /--faults must be one of storm, /],
  ['--seconds 0', /--seconds must be an integer from 1 to 86400, got "0"/],
  ['--seed=', /--seed must be an integer from 0 to 4294967295, got ""/],
  ['--workload locks --clients 1', /--clients must be an integer from 2 to 64, got "1"/],
  ['--faults holder', /--faults holder requires --workload locks or elections, got "mixed"/],
  ['--workload config --members 2', /--faults failover requires at least 3 members, got 2/],
  ['--second 5', /Unknown option '--second'/],
] as const) {
  test(`${args} is a usage error`, () => assert.throws(() => parseOptions(args.split(' ')), message));
}
