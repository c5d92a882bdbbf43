// tools/rare-functions.ts: `npm run rare-functions -- PATH` runs each scenario and shipped case of `all` on a binary, and
// writes which of them execute the functions that few do. Campaigns with a baseline begin with those. It takes minutes.
import {writeFileSync} from 'node:fs';
import {InputError} from '../base/input-error.ts';
import {targetsOf} from '../cli/campaign/campaign-targets.ts';
import {EXIT_OK} from '../cli/exit-code.ts';
import {findBuilds} from '../cluster/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../history/engine.ts';
import {RARE_FUNCTIONS_FILE, type RareFunctions, tableName} from '../runs/guide/rare-functions.ts';
import {runJob} from '../runs/jobs/run-job.ts';
import {runTool} from './run-tool.ts';

/** A function that more of the runs execute needs no help. */
const RARE_PART = 0.25;
/** The runs of this scenario differ so much that one says little. */
const SEEDS: Readonly<Record<string, number>> = {search: 12};

await runTool('rare-functions', async () => {
  const [path] = process.argv.slice(2);
  if (path === undefined) throw new InputError('give the path of an etcd binary');
  const builds = findBuilds([{path, place: path}]);
  const overrides = overridesFor(onBuilds(builds));
  const {targets} = await targetsOf(['all'], {releases: [], overrides});
  const runs: [string, number][] = [];
  const callers = new Map<string, Set<number>>();
  for (const {scenario} of targets) {
    let eventCount = 0;
    for (let seed = 1; seed <= (SEEDS[scenario] ?? 1); seed++) {
      const job = {scenario, seed, overrides, twice: false, wantRecord: false, hasNoPage: true};
      const result = await runJob({...job, isOneOfMany: true, measuresCoverage: true});
      eventCount = result.eventCount;
      for (const name of result.functions ?? []) callers.set(name, (callers.get(name) ?? new Set()).add(runs.length));
    }
    console.log(`${scenario}: ${eventCount} events`);
    runs.push([tableName(scenario), eventCount]);
  }
  const rare = [...callers]
    .filter(([, places]) => places.size <= RARE_PART * runs.length)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const functions = Object.fromEntries(rare.map(([name, places]) => [name, [...places]]));
  const table: RareFunctions = {release: Object.keys(builds)[0] ?? '', runs, functions};
  writeFileSync(RARE_FUNCTIONS_FILE, JSON.stringify(table));
  console.log('now run npm run format');
  return EXIT_OK;
});
