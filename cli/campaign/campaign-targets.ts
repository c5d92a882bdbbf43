// cli/campaign/campaign-targets.ts: what a campaign runs with each seed: the scenarios and cases that the user named, each on the releases that it can have.

import {relative, sep} from 'node:path';
import {isCasePath, listedName} from '../../base/case-path.ts';
import {readText} from '../../base/host/files.ts';
import {InputError, SetupProblem} from '../../base/input-error.ts';
import {EXPERIMENTS} from '../../cluster/probes/experiments/experiment-schema.ts';
import {clientOf, engineOf, offers, releasesWithBinary} from '../../history/engine.ts';
import {type PlanOverride, planFileIn, settingsIn} from '../../history/overrides.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {caseNames, namedCase, releaseOn} from '../../library/file/run-file.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import {counted} from '../../reports/format.ts';
import {allInOrder, casesOfAll, NO_CASES_NOTE, releasesForCases} from '../../runs/all.ts';
import {hashOfFile} from '../../runs/local-files.ts';
import {type CampaignSpec, isPart, PARTS} from '../../runs/spec.ts';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {requireRunnable} from '../../scenarios/runnable.ts';
import {findScenario} from '../../scenarios/scenario.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import {ALL_RELEASES, modelOf, newestOf, PLAYABLE_MINORS} from '../../server-core/release/released.ts';
import {releaseOverride} from '../options/plan-options.ts';
import {skippedCaseNotes} from '../options/scenario-names.ts';
import {isVerbose} from '../output/verbose.ts';

/** etcd maintains its current minor and the two before it. */
const MAINTAINED_MINORS = 3;
const DATA_FILE = /\.(json|ya?ml)$/i;

type Target = CampaignSpec['targets'][number];

export interface TargetChoice {
  /** Empty: the user named none. */
  readonly releases: readonly string[];
  /** Settings, plan and binaries. */
  readonly overrides: readonly PlanOverride[];
  /** Absent: the campaign has none. */
  readonly baseline?: 'differs' | 'same-file' | undefined;
}

/** The releases on which something runs, and why not on the others. */
interface Fit {
  readonly scenario: string;
  readonly releases: readonly (string | undefined)[];
  readonly refused: readonly {readonly release: string | undefined; readonly error: InputError}[];
  readonly takesTurns?: true;
}

export interface Targets extends Pick<CampaignSpec, 'targets' | 'skipped' | 'untested' | 'cases'> {
  /** What was skipped, for the user. */
  readonly notes: readonly string[];
}

/** Throws InputError for a name that is unknown, or that cannot run on any of the releases. */
export async function targetsOf(names: readonly string[], choice: TargetChoice): Promise<Targets> {
  const given = names.flatMap((name) => (isCasePath(name) ? [] : name.split(',')));
  const isOwnPlan = planFileIn(choice.overrides) !== undefined;
  const shipped = given.includes('all') ? await shippedFits(choice) : {fits: [], notes: []};
  // The experiments take their actions from it.
  const first = choice.baseline === 'differs' ? [DIFFERENTIAL] : [];
  const named = given.flatMap((name) => {
    if (name === 'all')
      return [
        ...first,
        ...(offers(engineOf(choice), 'functions') ? [EXPERIMENTS] : []),
        ...(choice.baseline === 'differs' ? [COST] : []),
        ...allInOrder(
          shipped.fits.map(({scenario}) => scenario),
          engineOf(choice),
        ),
      ];
    if (name === EXPERIMENTS && !isOwnPlan) return [...first, name];
    return isOwnPlan || PARTS.includes(name) ? [name] : [findScenario(ALL_SCENARIOS, name).name];
  });
  const own = [...new Set(names.filter(isCasePath).map(fromHere))];
  const cases = (await Promise.all(own.map((path) => caseNames(path, console.error)))).flat();
  const files = [...new Set([...own, ...shipped.fits.map(({scenario}) => scenario.replace(/#\d+$/, ''))])];
  const fits = [
    ...[...new Set(named)]
      .filter((name) => !cases.includes(name))
      .map((name) => shipped.fits.find(({scenario}) => scenario === name) ?? fitOfScenario(name, choice)),
    ...(await Promise.all(cases.map((name) => fitOfCase(name, choice)))),
  ];
  const unfit = fits.filter(({releases}) => releases.length === 0);
  const wrong = unfit.length === fits.length ? unfit[0] : unfit.find(({scenario}) => given.includes(scenario));
  if (wrong !== undefined) throw wrong.refused[0]?.error;
  const untested = unfit.flatMap(({scenario, refused: [first]}) =>
    first?.error instanceof SetupProblem ? [{scenario, why: first.error.message}] : [],
  );
  const others = fits.filter((fit) => !untested.some(({scenario}) => scenario === fit.scenario));
  const skipped = unfit.filter((fit) => others.includes(fit)).map(({scenario}) => scenario);
  return {
    targets: inTurns(fits),
    skipped: skipped.length === 0 ? undefined : skipped,
    untested: untested.length === 0 ? undefined : untested,
    cases: files.map((name) => ({
      name,
      hash: hashOfFile(name),
      ...(DATA_FILE.test(name) ? {text: readText(name)} : {}),
    })),
    notes: [
      ...untested.map(({scenario, why}) => `Not testing ${listedName(scenario)}: ${why}.`),
      ...(isVerbose() ? notesOn(others) : summaryOf(others)),
      ...shipped.notes,
    ],
  };
}

/** The shipped cases of `all`, each on those of the named releases that must pass it, or else on the newest such binary. */
async function shippedFits(choice: TargetChoice): Promise<{readonly fits: Fit[]; readonly notes: string[]}> {
  const releases = releasesForCases(choice.releases, choice.overrides);
  if (releases === undefined) return {fits: [], notes: [NO_CASES_NOTE]};
  const all = await Promise.all(releases.map((release) => casesOfAll(release, engineOf(choice).program === 'model')));
  const fits = [...new Set(all.flatMap(({names}) => names))].map((name): Fit => {
    const passing = releases.filter((_, at) => all[at]?.names.includes(name));
    const chosen = choice.releases.length > 0 ? passing : passing.slice(-1);
    return {scenario: fromHere(name), releases: chosen, refused: [], takesTurns: true};
  });
  return {fits, notes: skippedCaseNotes(all)};
}

/** The same name on every machine that has the same checkout. */
export const fromHere = (path: string): string => relative('.', path).replaceAll(sep, '/') || path;

const defaultReleases = (): string[] => PLAYABLE_MINORS.slice(-MAINTAINED_MINORS).map((minor) => newestOf(minor));

/** Throws InputError. */
function requireExperiments(overrides: readonly PlanOverride[]): void {
  const engine = engineOf({overrides});
  if (!offers(engine, 'functions'))
    throw new InputError('experiments need a real etcd on the virtual clock: add --binary PATH');
  if (clientOf(engine) !== undefined || settingsIn(overrides).some(({path}) => path !== 'exemptions'))
    throw new InputError(
      'experiments choose their own clusters and requests: leave out --members, --for, --set and a program',
    );
}

function fitOfScenario(scenario: string, {releases, overrides, baseline}: TargetChoice): Fit {
  if (isPart({overrides: [...overrides]}, scenario)) {
    if (scenario !== EXPERIMENTS && baseline === undefined)
      throw new InputError(`${scenario} compares two builds: add --binary PATH --baseline PATH`);
    return fitOf(scenario, [releases.at(-1)], () => requireExperiments(overrides));
  }
  const etcd = releasesWithBinary(engineOf({overrides}));
  const check = (release: string | undefined): void =>
    requireRunnable(scenario, [...overrides, ...releaseOverride(release)]);
  if (releases.length > 0) return fitOf(scenario, releases, check);
  const isChosen =
    etcd !== undefined || planFileIn(overrides) !== undefined || overrides.some(({path}) => path === 'cluster.release');
  // The paths that such a scenario draws cover more upgrades than three releases.
  const drawsPaths = !isChosen && findScenario(ALL_SCENARIOS, scenario).changesRelease === true;
  const usual = isChosen || drawsPaths ? [] : fitOf(scenario, defaultReleases(), check).releases;
  return usual.length > 0 ? {scenario, releases: usual, refused: []} : fitOf(scenario, [undefined], check);
}

async function fitOfCase(name: string, {releases, overrides}: TargetChoice): Promise<Fit> {
  const one = await namedCase(name);
  const etcd = releasesWithBinary(engineOf({overrides}));
  const {appliesTo = ALL_RELEASES, release: own} = one.options;
  const possible = releasesIn(appliesTo, `${one.title}: appliesTo`);
  const check = (release: string | undefined): void => {
    if (release === undefined) releaseOn(one, engineOf({overrides}));
    else if (!possible.includes(modelOf(release)))
      throw new InputError(`${name}: makes sense in ${spelledOut(appliesTo)}, not in ${release}`);
  };
  if (releases.length > 0) return fitOf(name, releases, check);
  const usual = own !== undefined || etcd !== undefined ? [] : defaultReleases().filter((at) => possible.includes(at));
  return fitOf(name, usual.length > 0 ? usual : [undefined], check);
}

function fitOf(scenario: string, releases: Fit['releases'], check: (release: string | undefined) => void): Fit {
  const refused = releases.flatMap((release) => {
    try {
      check(release);
      return [];
    } catch (error) {
      if (error instanceof InputError) return [{release, error}];
      throw error;
    }
  });
  return {scenario, releases: releases.filter((one) => !refused.some(({release}) => release === one)), refused};
}

/** Each scenario once, on changing releases, before any comes again: a short campaign has then tried all scenarios and all releases. */
function inTurns(fits: readonly Fit[]): Target[] {
  const turnCount = Math.max(...fits.map(({releases}) => releases.length));
  return Array.from({length: turnCount}, (_, turn) =>
    fits.flatMap(({scenario, releases, takesTurns}, place): Target[] => {
      if (turn >= releases.length) return [];
      const release = releases[(place + turn) % releases.length];
      return [{scenario, ...(release === undefined ? {} : {release}), ...(takesTurns && {takesTurns})}];
    }),
  ).flat();
}

function summaryOf(fits: readonly Fit[]): string[] {
  const count = fits.filter(({refused}) => refused.length > 0).length;
  if (count === 0) return [];
  return [`Skipping ${counted(count, 'scenario')} on releases or with options that do not fit (--verbose lists them).`];
}

function notesOn(fits: readonly Fit[]): string[] {
  const releases = new Set(fits.flatMap(({refused}) => refused.map(({release}) => release)));
  return [...releases].map((release) => {
    const names = fits.filter(({refused}) => refused.some((one) => one.release === release));
    const where = release === undefined ? 'with these options' : `on ${release} with these options`;
    return `skipped, because they cannot run ${where} (run one alone to see why): ${names.map(({scenario}) => scenario).join(', ')}`;
  });
}
