// commands/stress/stress-worker.ts: the program of the threads of `etcdsim stress`.
import {serve} from '../../base/host/pool-worker.ts';
import {makeTrial} from './trial.ts';

serve(makeTrial);
