// Runs the instructions of docs/etcd.md against a test cluster.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { conclaveScript, readOutput } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { root } from '@conclave/tooling/workspace';
import { parse } from 'yaml';

/** Returns the code blocks of one section, in order. */
export function codeBlocks(heading: string): string[] {
  const sections = readFileSync(join(root, 'docs/etcd.md'), 'utf8').split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, block = '']) => block);
}

/** Runs a script that may use the command `conclave`, and returns its output. */
export async function runScript(script: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
  await using shell = conclaveScript(script, { program: 'bash', env });
  assert.equal((await shell.waitForExit(waitTimeoutMs)).code, 0, shell.output());
  return readOutput(shell, 'stdout');
}

/** Creates the role and the token of a section, and returns its YAML configuration for this cluster. */
export async function followSetup(heading: string, cluster: SecureCluster): Promise<object> {
  const [commands = '', configuration = ''] = codeBlocks(heading);
  const token = (await runScript(commands, cluster.environment)).split('\n').at(-1) ?? '';
  return parse(
    configuration
      .replaceAll(/conclave-\d:7400/g, new URL(cluster.endpoints[0]!).host)
      .replace('/etc/conclave/ca.crt', cluster.environment.CONCLAVE_CA)
      .replace('TOKEN', token),
  );
}
