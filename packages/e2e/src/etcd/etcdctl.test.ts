// Runs the same etcdctl commands against a new etcd and a new `conclave dev --etcd`, and compares their output.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { startEtcd } from '@conclave/harness/processes/etcd-server';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { runScript } from './documented-setup.ts';

const prelude = String.raw`
  exec 2>&1
  # Waits until the file has this many lines.
  lines() { until [ "$(wc -l <"$1")" -ge "$2" ]; do sleep 0.05; done; }
  # Waits until this many keys have the prefix.
  keys() { until [ "$(etcdctl get --prefix --keys-only "$1" | grep -c .)" = "$2" ]; do sleep 0.05; done; }
  fails() { if "$@" 2>error; then exit 1; fi; grep ^Error error; }
  : >first >second
`;

/** The scripts run in order, and revisions must match throughout. */
const scripts: Readonly<Record<string, string>> = {
  'put, get and del': `
    etcdctl put fruit/a apple
    etcdctl put fruit/b banana -w json
    etcdctl put fruit/a apricot --prev-kv
    etcdctl put fruit/b --ignore-value
    etcdctl get fruit/a -w json
    etcdctl get fruit/a --rev 2
    etcdctl get fruit/ --prefix --limit 1 -w fields
    etcdctl get '' --from-key --keys-only --sort-by MODIFY --order DESCEND
    etcdctl get missing --consistency s -w json
    etcdctl del fruit/b --prev-kv
    fails etcdctl get fruit/a --rev 1000`,
  watch: `
    etcdctl watch fruit/ --prefix --rev 2 --prev-kv >first &
    lines first 21
    etcdctl put fruit/c cherry
    lines first 24
    cat first`,
  txn: String.raw`
    request='value("fruit/a") = "apricot"\n\nput fruit/a avocado\nget fruit/a\n\ndel fruit/c\nget fruit/ --prefix\n\n'
    printf "$request" | etcdctl txn
    printf "$request" | etcdctl txn -w json`,
  lease: `
    etcdctl lease grant 600 | tee first
    lease=$(cut -d ' ' -f 2 first)
    etcdctl put leased value --lease $lease
    etcdctl lease keep-alive --once $lease
    etcdctl lease timetolive --keys $lease
    etcdctl lease list
    etcdctl lease revoke $lease
    etcdctl get leased -w json
    etcdctl lease timetolive $lease
    fails etcdctl lease revoke $lease`,
  lock: `
    etcdctl lock deploy >first &
    holder=$!
    lines first 1
    etcdctl lock deploy -- sh -c 'echo $ETCD_LOCK_KEY $ETCD_LOCK_REV' >second &
    keys deploy/ 2
    cat first second
    echo releasing
    kill $holder
    wait
    cat second`,
  elect: `
    etcdctl elect primary one >first &
    leader=$!
    lines first 2
    : >observed
    etcdctl elect primary --listen >observed &
    lines observed 2
    etcdctl elect primary two >second &
    keys primary/ 2
    kill $leader
    lines second 2
    lines observed 4
    cat first second observed`,
  'make-mirror': `
    etcdctl make-mirror --prefix fruit/ --dest-prefix copy/ $ETCDCTL_ENDPOINTS &
    keys copy/ 1
    etcdctl put fruit/d date
    keys copy/ 2
    etcdctl del fruit/a
    keys copy/ 1
    etcdctl get copy/ --prefix -w json`,
  compaction: `
    etcdctl compaction 5
    fails etcdctl get fruit/a --rev 4
    etcdctl get fruit/a --rev 5`,
  'member list': 'etcdctl member list | grep $ETCDCTL_ENDPOINTS',
  'endpoint status': 'etcdctl endpoint status --cluster | grep ", true, false, "',
  'endpoint health': 'etcdctl endpoint health',
  'alarm and defrag': 'etcdctl alarm list; etcdctl alarm disarm; etcdctl defrag',
};

/** Hides what differs between any two clusters. */
function normalize(output: string): string {
  return output
    .replaceAll(/("(?:cluster_id|member_id|raft_term|ClusterID|MemberID|RaftTerm)" ?: ?)\d+/g, '$1ID')
    .replaceAll(/\b[0-9a-f]{9,16}\b/g, 'ID')
    .replaceAll(/(?:127\.0\.0\.1|localhost):\d+/g, 'ADDRESS')
    .replace(/remaining\(5\d\ds\)|remaining\(600s\)/, 'remaining(TTL)')
    .replace(/^\w+, started, [\w-]+,/, 'ID, started, NAME,')
    .replace(
      /, \w+, 3\.\d+\.\d+, [1-9][\d.]* \w?B, (\w+, \w+), [1-9]\d*, [1-9]\d*, [1-9]\d*,/,
      ', ID, VERSION, SIZE, $1,',
    )
    .replace(/took = .*/, 'took = TIME');
}

test('etcdctl prints the same for Conclave as for etcd', { skip: requires('etcd', 'etcdctl') }, async (context) => {
  using directory = temporaryDirectory();
  await using dev = conclave(['dev', '--etcd', '--json', '--port', '0', '--data', directory.path]);
  await using etcd = await startEtcd();
  const { endpoints } = JSON.parse(await dev.line(/"event"/, waitTimeoutMs)) as { readonly endpoints: [string] };
  const run = async (script: string, url: string): Promise<string> => {
    using scratch = temporaryDirectory();
    const env = { ETCDCTL_ENDPOINTS: new URL(url).host, ETCDCTL_COMMAND_TIMEOUT: '30s', ETCDCTL_DIAL_TIMEOUT: '30s' };
    // A job that ends cleanly gives up its key, which must happen at the same revision on both sides.
    const cleanUp = 'for job in $(jobs -p); do kill $job; wait $job || true; done 2>/dev/null';
    return normalize(await runScript([`cd ${scratch.path}`, prelude, script, cleanUp].join('\n'), env));
  };
  for (const [name, script] of Object.entries(scripts)) {
    await context.test(name, async () => {
      const [actual, expected] = await Promise.all([run(script, endpoints[0]), run(script, etcd.url)]);
      assert.equal(actual, expected);
    });
  }
});
