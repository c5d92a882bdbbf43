// commands/upgrade/walk-worker.ts: a thread that runs simulated upgrades for runs.ts.
import {serve} from '../../base/host/pool-worker.ts';
import {resultOf} from '../../deployment/steps/walk.ts';
import type {WalkJob} from './runs.ts';

serve(({walk, options}: WalkJob) => resultOf(walk, options));
