// runs/worker-program.ts: names worker.ts for pools. Runs and the tasks for their causes have one program, and so share their threads.
import {workerNamed} from '../base/host/pool.ts';

export const WORKER: URL = workerNamed('worker', import.meta.url);
