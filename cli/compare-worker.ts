// cli/compare-worker.ts: a process that compares sequences for compare-command.ts.
import {serve} from '../campaign/serve.ts';
import {compareSeed} from '../fidelity/compare/compare.ts';
import type {CompareJob} from './compare-command.ts';

serve((job: CompareJob) => compareSeed({...job, progress: () => {}}));
