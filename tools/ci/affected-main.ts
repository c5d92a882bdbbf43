// tools/ci/affected-main.ts: for `.ci/run --changed`. It reads paths that each end with a zero byte, and prints their stages.
import {readFileSync} from 'node:fs';
import {sourceFiles} from '../source-files.ts';
import {affectedStages} from './affected-stages.ts';

const paths = readFileSync(0, 'utf8').split('\0').slice(0, -1);
console.log(affectedStages(paths, sourceFiles()).join(' '));
