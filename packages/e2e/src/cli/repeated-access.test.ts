import { testRepetitions } from './repeated-commands.ts';

testRepetitions('access');
