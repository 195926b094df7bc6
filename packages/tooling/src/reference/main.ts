// `npm run reference`: writes the API report and the SDK and CLI reference. The declarations must be built.
import { writeFileSync } from 'node:fs';
import { commandLineFile, commandLinePage } from './command-line.ts';
import { sdkFiles } from './reference.ts';

for (const [path, text] of sdkFiles()) writeFileSync(path, text);
writeFileSync(commandLineFile, await commandLinePage());
