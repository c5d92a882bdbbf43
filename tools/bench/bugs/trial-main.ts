// tools/bench/bugs/trial-main.ts: one trial in a process of its own. The argument is its task, and the output its result, both as JSON.
import {must} from '../../../base/assert.ts';
import {enablePuttingBack} from './put-back.ts';

enablePuttingBack();
const {makeTrial} = await import('./trial.ts');
const {isSetAside} = await import('./subjects.ts');

const trial = await makeTrial(
  JSON.parse(must(process.argv[2], 'the task is given')),
  (bug, {seconds, symptom, run}) => {
    if (!isSetAside(bug)) console.error(`${seconds.toFixed(0).padStart(5)} s  ${bug}  ${symptom}  (${run})`);
  },
);
console.log(JSON.stringify(trial));
