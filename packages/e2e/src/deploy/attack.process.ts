// Usage: attack.process.ts PORT ATTACK...
// Runs the attacks one after another against the member on 127.0.0.1:PORT, and prints their counts.
// ATTACK:full goes on until the member has no memory left for it.
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@conclave/client';
import { Attacker } from '@conclave/harness/attacks/attacker';
import { fillStore } from '@conclave/harness/attacks/trial';
import { waitFor } from '@conclave/harness/processes/wait-for';

/** How long an attack goes on after its first request. */
const attackMs = 3_000;
/** The member may still be busy with the previous attack. */
const beginTimeoutMs = 90_000;

const [port = '', ...attacks] = process.argv.slice(2);
// The peer port is not published.
const members = [{ clientPort: Number(port), peerPort: 0 }];
await fillStore({ connect: async () => connect({ endpoints: [`ws://127.0.0.1:${port}`] }) });
using attacker = await Attacker.start();
for (const [attack = '', until] of attacks.map((text) => text.split(':'))) {
  const isDone = (label: string): boolean =>
    until === 'full' ? label.endsWith('NO_SPACE') : !/connections|refused/.test(label);
  await attacker.during({ attacks: [attack], members, localAddress: '127.0.0.1', token: null }, async () => {
    await waitFor(
      () => Object.keys(attacker.counts).some(isDone),
      beginTimeoutMs,
      () => `${attack} did not get far enough: ${JSON.stringify(attacker.counts)}`,
    );
    if (until !== 'full') await delay(attackMs);
  });
  console.log(attack, JSON.stringify(attacker.counts));
}
