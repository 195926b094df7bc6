// Runs `conclave` with an estimate of the state that is twenty times too low.
import { itemBytes } from '@conclave/state-machine/src/item-bytes.ts';

for (const [item, bytes] of Object.entries(itemBytes)) Object.assign(itemBytes, { [item]: Math.ceil(bytes / 20) });
await import('@conclave/cli/src/main.ts');
