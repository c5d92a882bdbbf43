// commands/upgrade/walk-worker.ts: a thread that runs simulated upgrades for runs.ts.
import {serve} from '../../base/host/pool-worker.ts';
import type {WalkJob} from './runs.ts';
import {resultOf} from './walk.ts';

serve(({walk, options}: WalkJob) => resultOf(walk, options));
