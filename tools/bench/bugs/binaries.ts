// tools/bench/bugs/binaries.ts: the CPU time that the default campaign needs to find the bugs in some builds of etcd (build-list.ts).
import {cpSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {type Figure, ofTurns} from '../figure.ts';
import {BinaryConfirmation} from './binary-confirmation.ts';
import {bugsOf, type ListedBuild, readBuildList} from './build-list.ts';
import {type Command, resultsOf, startCommand, watchCampaign} from './watched-campaign.ts';

export interface BinaryBenchOptions {
  /** The path of the list. */
  readonly list: string;
  /** For each build. */
  readonly cpuSeconds: number;
  /** It chooses the seeds. */
  readonly id: string;
  /** The folder of the etcdsim that is measured, 0.6.0 or later. */
  readonly checkout: string;
  readonly out: string;
}

const CLEAN_NIGHT_SECONDS = 60;
/** --time is real time, of which a campaign on a busy machine gets only a part. */
const REAL_PER_CPU_SECOND = 3;
/** The shipped cases were written for known bugs. `all` leaves them out with any setting, also with this default. */
const WITHOUT_CASES = ['--set', 'exemptions=true'];

const stateIn = (folder: string): string => join(folder, 'state');

function startCampaign(checkout: string, folder: string, options: readonly string[]): Command {
  const words = ['campaign', 'all', ...WITHOUT_CASES, '--stop-after', '1000', '--state', stateIn(folder), ...options];
  return startCommand(checkout, words, join(folder, 'campaign'));
}

/** The state after a short night, for each clean build that needs one. */
async function cleanStates(
  builds: readonly ListedBuild[],
  {checkout, id, out}: BinaryBenchOptions,
): Promise<Map<string, string>> {
  const states = new Map<string, string>();
  for (const {name, clean, as} of builds) {
    if (as !== 'night' || states.has(clean)) continue;
    const folder = join(out, `before-${name}`);
    rmSync(folder, {recursive: true, force: true});
    await resultsOf(
      startCampaign(checkout, folder, ['--binary', clean, '--id', `before-${id}`, '--time', `${CLEAN_NIGHT_SECONDS}s`]),
    );
    states.set(clean, stateIn(folder));
  }
  return states;
}

/** The CPU seconds until each bug that was found, by its name. */
async function search(
  build: ListedBuild,
  state: string | undefined,
  {checkout, cpuSeconds, id, out}: BinaryBenchOptions,
): Promise<ReadonlyMap<string, number>> {
  const folder = join(out, build.name);
  rmSync(folder, {recursive: true, force: true});
  if (state !== undefined) cpSync(state, stateIn(folder), {recursive: true});
  const options = [
    '--binary',
    build.binary,
    '--id',
    id,
    '--time',
    `${REAL_PER_CPU_SECOND * cpuSeconds}s`,
    ...build.options,
  ];
  if (build.as === 'baseline') options.push('--baseline', build.clean);
  const campaign = startCampaign(checkout, folder, options);
  const confirmation = new BinaryConfirmation(build, checkout, campaign.out);
  const isEnough = (seconds: number): boolean => seconds >= cpuSeconds || confirmation.missing.length === 0;
  let judged = Promise.resolve();
  const used = await watchCampaign(campaign, {
    isEnough,
    onResult: (line, seconds) => {
      judged = judged
        .then(() => confirmation.judge(line, seconds))
        .catch((error: unknown) => console.error(`warning: ${build.name}, ${line.run}: not judged: ${error}`));
    },
  });
  await judged;
  const {length} = await resultsOf(campaign);
  console.error(`${build.name}: ${length} runs in ${Math.round(used)} CPU s`);
  if (!isEnough(used))
    console.error(`warning: ${build.name}: the campaign has ended before its limit; see ${campaign.out}.txt`);
  return confirmation.foundAt;
}

/** A bug that was not found has an infinite time. Throws InputError. */
export async function binaryBugBenches(options: BinaryBenchOptions): Promise<Figure[]> {
  const builds = readBuildList(options.list);
  const states = await cleanStates(builds, options);
  const figures: Figure[] = [];
  for (const build of builds) {
    const foundAt = await search(build, build.as === 'night' ? states.get(build.clean) : undefined, options);
    for (const bug of bugsOf(build)) {
      const name = bug === build ? bug.name : `${bug.name} in ${build.name}`;
      figures.push({name, value: foundAt.get(bug.name) ?? Number.POSITIVE_INFINITY, unit: 'CPU s', better: 'lower'});
    }
  }
  const times = figures.map(({value}) => value);
  const foundCount = times.filter(Number.isFinite).length;
  return [
    ...figures,
    {
      name: `bugs found within ${options.cpuSeconds} CPU s`,
      value: foundCount,
      unit: `of ${times.length}`,
      better: 'higher',
    },
    {name: 'median time to a bug', ...ofTurns(times), unit: 'CPU s', better: 'lower'},
  ];
}
