// base/run-files.ts: the names of the files in the folder of a run.

export const RECORD_FILE = 'run.json';
export const RUN_PAGE_FILE = 'run.html';
/** The record of the minimal reproduction. */
export const SMALL_FILE = 'small.json';
/** The stack of an error of etcdsim itself. */
export const ERROR_FILE = 'error.txt';
/** In the output of a campaign, two folders above the files of each run and each cause. */
export const CAMPAIGN_FILE = 'campaign.json';
