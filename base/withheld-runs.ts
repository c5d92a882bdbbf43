// base/withheld-runs.ts: the scenario under which a public job lists each run that it withholds. The real one can be a case
// that is named after an advisory. No scenario, plan or case can have this name.
export const WITHHELD_RUNS = '(withheld)';
