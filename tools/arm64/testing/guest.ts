// tools/arm64/testing/guest.ts: the program that tests start in the machine. Node starts slowly there, so it makes all runs
// of runs.json, and writes their results to out/results.json.
import {readFileSync, writeFileSync} from 'node:fs';
import {type ProgramRun, runProgram} from '../../../sim/linux/testing/run-program.ts';

const runs: Readonly<Record<string, ProgramRun>> = JSON.parse(readFileSync('runs.json', 'utf8'));
const results = Object.entries(runs).map(([name, run]) => [name, runProgram(run)]);
writeFileSync('out/results.json', JSON.stringify(Object.fromEntries(results)));
