// `npm run reference`: writes the API report, the SDK and CLI reference, and the derived fields of the root's
// package.json. The declarations must be built.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deriveRootManifest } from '../workspace/git-package.ts';
import { root } from '../workspace/packages.ts';
import { commandLineFile, commandLinePage } from './command-line.ts';
import { sdkFiles } from './reference.ts';

for (const [path, text] of sdkFiles()) writeFileSync(path, text);
writeFileSync(commandLineFile, await commandLinePage());
writeFileSync(join(root, 'package.json'), `${JSON.stringify(deriveRootManifest(), null, 2)}\n`);
