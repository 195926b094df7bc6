// Regenerates the golden bytes and the generated parts of the docs. The bytes of past releases are in e2e/frozen.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorsDocument, protocolDocument, regenerate } from './documents.ts';
import { fromJson, goldenFiles, goldenFolder, readGolden } from './golden.ts';

if (!process.argv.includes('--write')) {
  console.error('This overwrites the golden bytes and parts of the docs. Pass --write to confirm.');
  process.exit(2);
}

for (const [file, { encode }] of Object.entries(goldenFiles)) {
  const samples = readGolden(file).map(({ name, value }) => {
    return { name, value, hex: encode(fromJson(value)).toHex() };
  });
  writeFileSync(join(goldenFolder, `${file}.json`), `${JSON.stringify(samples, null, 2)}\n`);
}
for (const path of [protocolDocument, errorsDocument]) writeFileSync(path, regenerate(readFileSync(path, 'utf8')));
console.error('Done. Run npm run format and review the diff.');
