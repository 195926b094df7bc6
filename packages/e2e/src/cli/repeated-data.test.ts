import { test } from 'node:test';
import { assertEveryCommandIsClassified, testRepetitions } from './repeated-commands.ts';

test('every command only reads, or is run twice', assertEveryCommandIsClassified);

testRepetitions('data');
