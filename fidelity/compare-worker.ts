// fidelity/compare-worker.ts: a process that compares sequences for compare-seeds.ts.
import {serve} from '../campaign/serve.ts';
import {compareSeed} from './compare/compare.ts';
import type {CompareJob} from './compare-seeds.ts';

serve((job: CompareJob) => compareSeed({...job, progress: () => {}}));
