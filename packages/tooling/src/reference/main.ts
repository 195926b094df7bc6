// `npm run reference`: writes docs/reference/sdk and docs/reference/cli.md. The declarations must be built.
import { mkdirSync, writeFileSync } from 'node:fs';
import { commandLineFile, commandLinePage } from './command-line.ts';
import { type EntryName, entries, fileOf, folder, pageOf } from './reference.ts';

mkdirSync(folder, { recursive: true });
for (const entry of Object.keys(entries) as EntryName[]) writeFileSync(fileOf(entry), pageOf(entry));
writeFileSync(commandLineFile, await commandLinePage());
