// cli/options.ts: options that several commands have.
import {Option} from 'commander';

/** `--jobs`; jobs.ts reads its value. `note`: what `auto` means here, if not all cores. */
export const jobsOption = (note = ''): Option =>
  new Option(
    '--jobs <n>',
    `runs at the same time: a number, a part of the cores such as 50%, or auto (all cores${note})`,
  ).default('auto');
