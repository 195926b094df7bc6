// Entry point of `npm run faults`. See packages/harness/README.md#fault-injection.
import { formatCommand, formatHelp, parseOptions, type RunOptions, readCommitSeed } from './options.ts';
import { formatReport, listFailures } from './report.ts';
import { runFaults } from './runner.ts';

process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(formatHelp());
    return 0;
  }
  let options: RunOptions;
  try {
    options = parseOptions(args, readCommitSeed());
  } catch (error) {
    console.error(`${(error as Error).message}\nRun "npm run faults -- --help" for usage.`);
    return 2;
  }
  console.error(`Running: ${formatCommand(options)}\n`);
  const report = await runFaults(options);
  const failures = listFailures(report);
  console.log(options.json ? JSON.stringify({ ...report, failures }, null, 2) : formatReport(report));
  return failures.length === 0 ? 0 : 1;
}
