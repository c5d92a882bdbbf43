// tools/bench/main.ts: `npm run tool -- bench`: the benchmarks of speed, memory and found bugs. They need an idle Linux machine.

import {join, resolve} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {EXIT_OK} from '../../cli/exit-code.ts';
import {parseCount} from '../../cli/options/values.ts';
import {tableLines} from '../../cli/output/table.ts';
import {runTool} from '../run-tool.ts';
import {ROOT} from '../source-files.ts';
import {againstReal} from './against-real.ts';
import {binaryBenches} from './binaries.ts';
import {type BranchOptions, branchBenches} from './branches/branches.ts';
import {binaryBugBenches} from './bugs/binaries.ts';
import {modelBugBenches} from './bugs/model.ts';
import {driverBenches} from './driver.ts';
import type {Figure} from './figure.ts';
import {firstStageBenches} from './first-stage.ts';
import {fleetBenches} from './fleet.ts';
import {installedBenches} from './installed.ts';
import {type NightOptions, nightBenches} from './night.ts';
import {phaseBenches} from './phases.ts';
import {processBenches} from './processes.ts';
import {raceBenches} from './race-detector.ts';
import {recoveryBenches} from './recovery.ts';
import {releaseCosts} from './release-costs.ts';
import {servedSizes} from './served-sizes.ts';
import {kubeadmRoute, largeDatabases} from './upgrade-on-binaries.ts';

const OPTIONS = {
  only: {type: 'string', default: 'installed'},
  json: {type: 'boolean', default: false},
  quick: {type: 'boolean', default: false},
  binary: {type: 'string'},
  releases: {type: 'string'},
  node: {type: 'string', default: process.execPath},
  against: {type: 'string'},
  builds: {type: 'string'},
  cpu: {type: 'string'},
  sample: {type: 'string', default: '40'},
  seed: {type: 'string', default: '1'},
  id: {type: 'string', default: '1'},
  help: {type: 'boolean', default: false},
} as const;

const HELP = `npm run tool -- bench [--only NAME] [--quick] [--json]

  installed        commands of the packed package, each in a new process (the default).
                   --node PATH runs them; --against FOLDER lets another installed etcdsim take turns
  bugs             how soon the default campaign finds each known bug of the model, in three trials of --cpu SECONDS (1200).
                   --against FOLDER also measures that checkout; --id TEXT chooses the seeds. After an interruption, it continues.
                   With --builds LIST, the bugs of those binaries, each within --cpu SECONDS (300); see tools/bench/bugs/build-list.ts
  branches         makes a default night of --cpu SECONDS (1200) on --binary PATH. Then it switches off each of --sample N (40) branches
                   and calls, which --seed S chooses, and replays the runs that have executed it. After an interruption, it continues
  real             the model against real members; needs --binary PATH
  binary           --binary PATH on the virtual clock, against the same in real time
  race-detector    --binary PATH with -race, --against PATH without
  driver           runs through the driver for the Go client, also with TLS, against the same without; needs --binary PATH
  processes        runs with and without the checks for leaks, hangs and limits, and without crowds; needs --binary PATH
  fleet            upgrade for 100 clusters of five kinds against those five, and again with the cache
  first-stage      the differential test and the costs; needs --binary PATH
  night            the checked requests and the faults for each CPU second, in a night of --cpu SECONDS (1200) on each of
                   --binary PATH,PATH,..., with one state. --against FOLDER makes the same nights with that etcdsim
  phases           where the CPU time of a run of search goes, on the model or on --binary PATH
  recover          needs --binary PATH
  served-sizes     long sessions of serve
  kubeadm-route, large-databases, release-costs
                   need --releases FOLDER, with FOLDER/RELEASE/etcd

--quick makes fewer turns and smaller inputs.`;

const parsed = () => parseArgs({options: OPTIONS}).values;

async function bugBenches({builds, cpu, id, quick, against}: ReturnType<typeof parsed>): Promise<Figure[]> {
  const cpuSeconds = parseCount(cpu ?? (builds === undefined && !quick ? '1200' : '300'), '--cpu', 1, 86_400);
  const common = {id, cpuSeconds, out: join(ROOT, 'etcdsim-out', 'bench-bugs')};
  if (builds === undefined) return modelBugBenches({...common, against, trialCount: quick ? 1 : 3});
  const own = await binaryBugBenches({...common, list: builds, checkout: ROOT});
  const other =
    against === undefined
      ? []
      : await binaryBugBenches({...common, list: builds, checkout: resolve(against), out: join(common.out, 'against')});
  return [...own, ...other.map((figure) => ({...figure, name: `other version: ${figure.name}`}))];
}

const branchOptionsOf = (
  {cpu = '1200', id, sample, seed}: ReturnType<typeof parsed>,
  binary: string,
): BranchOptions => ({
  binary,
  id,
  seconds: parseCount(cpu, '--cpu', 60, 86_400),
  sampleCount: parseCount(sample, '--sample', 1, 100_000),
  seed: parseCount(seed, '--seed', 0, Number.MAX_SAFE_INTEGER),
  out: join(ROOT, 'etcdsim-out', 'bench-branches'),
});

const nightOptionsOf = ({against, cpu, id, quick}: ReturnType<typeof parsed>, binaries: string): NightOptions => ({
  binaries: binaries.split(','),
  against,
  id,
  seconds: parseCount(cpu ?? (quick ? '180' : '1200'), '--cpu', 60, 86_400),
  out: join(ROOT, 'etcdsim-out', 'bench-night'),
});

async function figuresOf(values: ReturnType<typeof parsed>): Promise<Figure[]> {
  const {only, quick, node, against} = values;
  const needed = (option: 'binary' | 'releases' | 'against'): string => {
    const value = values[option];
    if (value === undefined) throw new InputError(`--only ${only} needs --${option}; see --help`);
    return value;
  };
  const benches: Readonly<Record<string, () => Figure[] | Promise<Figure[]>>> = {
    installed: () => installedBenches({node, against, isQuick: quick}),
    bugs: () => bugBenches(values),
    branches: () => branchBenches(branchOptionsOf(values, needed('binary'))),
    real: () => againstReal(needed('binary'), quick),
    binary: () => binaryBenches(needed('binary'), quick),
    'race-detector': () => raceBenches(needed('binary'), needed('against'), quick),
    driver: () => driverBenches(needed('binary'), quick),
    processes: () => processBenches(needed('binary'), quick),
    'first-stage': () => firstStageBenches(needed('binary')),
    night: () => nightBenches(nightOptionsOf(values, needed('binary'))),
    phases: () => phaseBenches(values.binary, quick),
    fleet: () => fleetBenches(quick),
    recover: () => recoveryBenches(needed('binary')),
    'served-sizes': () => servedSizes(quick),
    'kubeadm-route': () => kubeadmRoute(needed('releases')),
    'large-databases': () => largeDatabases(needed('releases'), quick),
    'release-costs': () => releaseCosts(needed('releases')),
  };
  const bench = Object.hasOwn(benches, only) ? benches[only] : undefined;
  if (bench === undefined) throw new InputError(`--only ${only}: there is no such benchmark; see --help`);
  return bench();
}

const rounded = (value: number): string => (value >= 100 ? String(Math.round(value)) : value.toFixed(2));

const rowOf = ({name, value, range, unit, goal, better}: Figure): string[] => [
  name,
  rounded(value),
  range?.map(rounded).join(' to ') ?? '',
  unit,
  goal === undefined ? '' : `${better === 'higher' ? '≥' : '≤'} ${goal}`,
  goal === undefined ? '' : (better === 'higher' ? value >= goal : value <= goal) ? 'met' : 'missed',
];

async function main(): Promise<number> {
  const values = parsed();
  if (values.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  const figures = await figuresOf(values);
  if (values.json) console.log(JSON.stringify({node: process.version, figures}));
  else console.log(tableLines(['benchmark', 'value', 'range', 'unit', 'goal', ''], figures.map(rowOf)).join('\n'));
  return EXIT_OK;
}

await runTool('bench', main);
