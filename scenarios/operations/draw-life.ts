// scenarios/operations/draw-life.ts: arbitraries for plans with steps: the path of releases, the order of the members, faults during the steps.

import * as fc from 'fast-check';
import {InputError, OptionError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {releaseOfMinorBefore} from '../../server-core/release/released.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {initialNames} from '../plan/plan-schema.ts';
import type {DrawChoice, Scenario} from '../scenario.ts';
import {scenario} from '../scenario.ts';
import type {Named} from '../search/draw.ts';
import {between, drawOne, planArbitrary, trafficArbitrary, watcherCount} from '../search/draw.ts';
import {singleFault} from '../search/steady-faults.ts';
import {numberInTurn} from '../turns.ts';
import {checkPast, histories, pastOf} from './histories.ts';
import type {RollingOptions} from './paths.ts';

/** What a path's steps are made from. */
export interface LifeDraw {
  readonly path: readonly string[];
  /** Members in the order in which they get another binary; drawn. */
  readonly rolling: RollingOptions;
  /** There are no faults during the steps. */
  readonly isQuiet: boolean;
  /** A number from 0 to 99, for what a scenario does in some plans only. */
  readonly lot: number;
  /** Names that no member has had yet, by index. */
  readonly newName: (index: number) => string;
}

export interface LifeParts {
  readonly scenario: string;
  readonly paths: fc.Arbitrary<readonly string[]>;
  /** The scenario also works with one release, so `--release` is a path. */
  readonly takesOneRelease?: boolean;
  /** With `--release`, the path leads up to that release from the minor before it, or down from it. */
  readonly direction?: 'up' | 'down';
  /** Throws InputError for a path that the scenario cannot take. */
  readonly checkPath: (scenario: string, path: readonly string[]) => void;
  readonly memberCounts: readonly number[];
  /**
   * Does only the order of the steps decide what happens on that path? Then there are no faults, no history unless the user gives one, and
   * no snapshots that cut the log. Absent: on no path.
   */
  readonly isCalm?: (path: readonly string[]) => boolean;
  readonly steps: (draw: LifeDraw) => Step[];
  /** Adds what goes beyond steps. */
  readonly finish?: (plan: Plan, draw: LifeDraw) => Plan;
}

/** Steps take their own time; faults and traffic last at least this long. */
const SAFETY_US = 5 * SECOND_US;

const traffic: fc.Arbitrary<Plan['traffic']> = fc
  .record({drawn: trafficArbitrary, watcherCount, leaseHolderCount: between(0, 1)})
  .map(({drawn, ...counts}) => ({...drawn, ...counts}));

const SNAPSHOT_COUNT_CALM = 10_000;

/** Steps take about a minute. */
const STEPS_US = 60 * SECOND_US;

/** Faults that an upgrade survives: none costs a quorum for long. */
const anyFault = singleFault(
  ['pause', 'partition', 'bad-link', 'reset-connections', 'slow-disk', 'kill'],
  {who: 'members', count: 1},
  STEPS_US,
);
const faults: fc.Arbitrary<Fault[]> = fc.oneof(
  {weight: 2, arbitrary: fc.constant<Fault[]>([])},
  {weight: 1, arbitrary: fc.array(anyFault, {maxLength: 5})},
);

/** A scenario whose plans have a path of releases and steps. */
export const lifeScenario = ({name, summary, promise, ...parts}: Named & Omit<LifeParts, 'scenario'>): Scenario =>
  scenario({
    name,
    summary,
    promise,
    changesRelease: parts.direction !== undefined,
    plansFor: (choice) => lifeArbitrary({...parts, scenario: name}, choice),
  });

/** Plans of a scenario with a path of releases; what the user did not fix is drawn. */
export function lifeArbitrary(parts: LifeParts, choice: DrawChoice): fc.Arbitrary<Plan> {
  const {scenario, memberCounts, isCalm = () => false} = parts;
  const {history, memberCount, safetyUs, turn} = choice;
  const path = pathOf(parts, choice);
  if (path !== undefined) {
    checkPath(parts, path, choice.release === undefined ? '--path' : '--release');
    if (history !== undefined) checkPast(history, path[0] ?? '');
  }
  return fc
    .record({
      plan: planArbitrary(
        {traffic, scenario, memberCounts, safetyUs: SAFETY_US, faults, stepsUs: STEPS_US},
        {memberCount, safetyUs},
      ),
      path: path === undefined ? parts.paths : fc.constant(path),
    })
    .chain((drawn) =>
      fc.record({
        plan: fc.constant(drawn.plan),
        path: fc.constant(drawn.path),
        history:
          history === undefined && !isCalm(drawn.path)
            ? histories(drawn.path, drawn.plan.cluster.memberCount)
            : fc.constant(history ?? 'fresh'),
        order: fc.shuffledSubarray([...Array(drawn.plan.cluster.memberCount).keys()], {
          minLength: drawn.plan.cluster.memberCount,
        }),
        how: fc.constantFrom<('stop' | 'kill')[]>('stop', 'stop', 'kill'),
        leaderLast: fc.boolean(),
        downUs: fc.constantFrom(0, 0, 1 * SECOND_US, 5 * SECOND_US),
        lot: turn === undefined ? between(0, 99) : fc.constant(numberInTurn(turn, 100)),
      }),
    )
    .map((drawn) => planOfLife(parts, drawn));
}

/** The message names the option that the user gave. */
function checkPath(parts: LifeParts, path: readonly string[], option: string): void {
  try {
    parts.checkPath(parts.scenario, path);
  } catch (error) {
    throw error instanceof OptionError ? error.named(option) : error;
  }
}

/** The path that the user fixed; undefined: it is drawn. */
function pathOf({scenario, paths, direction, takesOneRelease = false}: LifeParts, {path, release}: DrawChoice) {
  if (release === undefined) return path;
  if (path !== undefined) throw new InputError('give --release or --path, not both');
  if (takesOneRelease) return [release];
  const before = releaseOfMinorBefore(release);
  if (direction !== undefined && before !== undefined)
    return direction === 'up' ? [before, release] : [release, before];
  const example = drawOne(paths, 1);
  throw new InputError(
    `--release: ${scenario} needs several; name them with --path, as in --path ${example.join(',')}`,
  );
}

interface DrawnLife extends Omit<RollingOptions, 'order'> {
  readonly plan: Plan;
  readonly path: readonly string[];
  readonly history: string;
  readonly order: readonly number[];
  readonly lot: number;
}

function planOfLife(
  {steps, finish = (plan) => plan, isCalm = () => false}: LifeParts,
  {plan: drawn, path, history, order, lot, ...rolling}: DrawnLife,
): Plan {
  const plan = isCalm(path) ? calmed(drawn) : drawn;
  const release = path[0] ?? plan.cluster.release;
  checkPast(history, release);
  const past = pastOf(history, release, initialNames(plan));
  const taken = Math.max(...[...past.names, ...initialNames(plan)].map((name) => Number(name.slice(1))));
  const draw: LifeDraw = {
    path,
    lot,
    isQuiet: plan.faults.length === 0,
    rolling: {...rolling, order: order.map((index) => past.names[index] as string)},
    newName: (index) => `m${taken + 1 + index}`,
  };
  const whole: Plan = {
    ...plan,
    cluster: {...plan.cluster, release: past.founding},
    history,
    steps: [...past.steps, {kind: 'wait-healthy'}, {kind: 'wait', us: 2 * SECOND_US}, ...steps(draw)],
  };
  return finish(whole, draw);
}

const calmed = (plan: Plan): Plan => ({
  ...plan,
  faults: [],
  cluster: {...plan.cluster, snapshotCount: SNAPSHOT_COUNT_CALM},
});

/** One candidate of each minor in a row of neighbours, from `countMin` to `countMax` of them. */
export function neighbours(
  byMinor: readonly (readonly string[])[],
  countMin: number,
  countMax: number,
): fc.Arbitrary<readonly string[]> {
  const rows: (readonly (readonly string[])[])[] = [];
  for (let count = countMin; count <= countMax; count++) {
    for (let from = 0; from + count <= byMinor.length; from++) rows.push(byMinor.slice(from, from + count));
  }
  return fc.constantFrom(...rows).chain((row) => fc.tuple(...row.map((candidates) => fc.constantFrom(...candidates))));
}
