// Initializes the given directory. Tests run it under strace to see what it syncs.
import { argv } from 'node:process';
import { initStorage } from '../../src/init.ts';
import { founders } from '../conformance/fixtures.ts';
import { identity } from './directories.ts';

await initStorage({ directory: argv[2]!, ...identity, reserveBytes: 1000, configuration: founders });
