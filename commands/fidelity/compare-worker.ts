// commands/fidelity/compare-worker.ts: a process that compares sequences for compare-seeds.ts.
import {serve} from '../../base/host/pool-worker.ts';
import {compareSeed} from './compare/compare.ts';
import type {CompareJob} from './compare-seeds.ts';

serve((job: CompareJob) => compareSeed({...job, progress: () => {}}));
