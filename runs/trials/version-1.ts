// runs/trials/version-1.ts: converts version 1 of state.json and causes.json, above all their verdicts into rows of the table of trials.
// No other file knows that form. A verdict stays as it was stored, whatever today's statistics make of its counts.
import {z} from 'zod';
import {programInSymptom} from '../../history/findings/same-failure.ts';
import {SEVERITIES} from '../../history/findings/severities.ts';
import {severityOfCheck} from '../../history/findings/severity.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {BUILD_NAME, type TestedBuild} from '../baseline/change/change.ts';
import {isNameOfFinding} from '../causes/names.ts';
import {keyOfRun} from '../causes/run-key.ts';
import {fixOn, idOf, LONG_AGO, PRESENCE_OF_VERDICT, pairsSchema, sightingOn, type Trial} from './trial.ts';

/** Version 1 does not say which run was tried. */
const STORED = 'stored';

const comparison = pairsSchema.extend({
  verdict: z.enum(['new', 'old', 'undecided']),
  isUnfinished: z.boolean().optional(),
});

const names = z.array(z.string());

const group = z.looseObject({
  runs: z.array(
    z.looseObject({
      scenario: z.string(),
      release: z.string().optional(),
      seed: z.number(),
      replayOf: z.string().optional(),
    }),
  ),
  comparison: comparison.optional(),
  age: z
    .object({
      verdict: z.enum(['regression', 'old', 'undecided']),
      comparison: comparison.optional(),
      without: BUILD_NAME.optional(),
      first: BUILD_NAME.optional(),
      changed: names.optional(),
      executed: names.optional(),
    })
    .optional(),
});

type StoredGroup = z.infer<typeof group>;

function trialsOfAge({
  verdict,
  comparison,
  without,
  first,
  changed,
  executed,
}: NonNullable<StoredGroup['age']>): Trial[] {
  const pairs = comparison && pairsSchema.parse(comparison);
  const shown = ({regression: 'absent', old: 'present', undecided: undefined} as const)[verdict];
  const ofFirst: Trial[] = first === undefined ? [] : [{reproduction: STORED, build: first.sha256, shown: 'present'}];
  return [{reproduction: STORED, build: without?.sha256 ?? LONG_AGO, pairs, shown, changed, executed}, ...ofFirst];
}

function withTrials({comparison, age, ...rest}: StoredGroup): object {
  if (age !== undefined) return {...rest, trials: trialsOfAge(age)};
  if (comparison === undefined) return rest;
  const {verdict, isUnfinished} = comparison;
  const row = {
    build: LONG_AGO,
    pairs: pairsSchema.parse(comparison),
    shown: PRESENCE_OF_VERDICT[verdict],
    isThorough: isUnfinished !== true,
  };
  // The verdict was about the runs that were kept then, and a later one needs its own trial.
  return {...rest, trials: rest.runs.map((run): Trial => ({reproduction: keyOfRun(run), ...row}))};
}

export const causesOfVersion1 = z.looseObject({
  causes: z.array(group.transform(withTrials)),
  fixes: z
    .array(z.tuple([z.string(), z.boolean().transform((isFixed) => (isFixed ? [fixOn(LONG_AGO)] : []))]))
    .optional(),
});

const cause = z.looseObject({
  name: z.string(),
  formerNames: names,
  regression: z
    .object({without: BUILD_NAME, first: BUILD_NAME, functions: names, comparison: comparison.optional()})
    .optional(),
  title: z.string(),
  check: z.string(),
  certainty: z.string(),
  /** Absent up to etcdsim 0.8.0. */
  severity: z.enum(SEVERITIES).optional(),
  small: z.looseObject({symptom: z.string()}).optional(),
  isUndated: z.boolean().optional(),
  isUntried: z.boolean().optional(),
});

const night = z.looseObject({causes: z.record(z.string(), z.number()), resolved: names});

type StoredCause = z.infer<typeof cause>;

function trialsOfCause({regression, isUndated, isUntried}: StoredCause, last: TestedBuild | undefined): Trial[] {
  if (regression !== undefined) {
    const {without, first, functions: executed, comparison} = regression;
    const pairs = comparison && pairsSchema.parse(comparison);
    return [{reproduction: STORED, build: without.sha256, witness: first.sha256, pairs, shown: 'absent', executed}];
  }
  if (isUndated !== true || last === undefined) return [sightingOn(LONG_AGO)];
  const tried: Trial[] = isUntried === true ? [] : [{reproduction: STORED, build: LONG_AGO, shown: 'unknown'}];
  return [sightingOn(idOf(last)), ...tried];
}

/** Up to etcdsim 0.9.0, a refused request has the severity of its check. */
function severityOf({name, check, severity: stored, small}: StoredCause): object {
  const ofCheck = severityOfCheck(check);
  const severity = stored ?? (programInSymptom(small?.symptom ?? '') === 'grpc-proxy' ? 'minor' : ofCheck);
  const isOfCheck = stored === undefined || (stored === ofCheck && stored !== 'security' && isNameOfFinding(name));
  return {severity, ...(isOfCheck && {hasSeverityOfCheck: true})};
}

/** Up to etcdsim 0.6, a failure can have the title of a bug that is only possibly its cause. */
function titleOf({title, certainty}: StoredCause): string | undefined {
  const isOfBug = [...KNOWN_BUGS.values()].some((bug) => title === bug.title || title.startsWith(`${bug.title}; `));
  return isOfBug && certainty !== 'proven' ? undefined : title;
}

/** `keptBuilds`: those of the same state, the newest first. */
export const stateOfVersion1 = (keptBuilds: () => readonly TestedBuild[]) =>
  z.looseObject({causes: z.array(cause), nights: z.array(night)}).transform((state) => {
    const kept = keptBuilds();
    const isResolved = ({name, formerNames}: StoredCause): boolean => {
      const own = [name, ...formerNames];
      const seenAt = state.nights.findLastIndex(({causes}) => own.some((one) => Object.hasOwn(causes, one)));
      return state.nights.slice(Math.max(0, seenAt)).some(({resolved}) => own.some((one) => resolved.includes(one)));
    };
    const causes = state.causes.map((one) => {
      const {regression: _, isUndated: _undated, isUntried: _untried, ...rest} = one;
      return {
        ...rest,
        ...severityOf(one),
        title: titleOf(one),
        trials: isResolved(one) ? [] : trialsOfCause(one, kept[0]),
      };
    });
    const ofRegressions = state.causes.flatMap(({regression}) =>
      regression ? [regression.without, regression.first] : [],
    );
    const all = [...ofRegressions, ...kept.toReversed()];
    const builds = all.filter((one, at) => all.map(idOf).lastIndexOf(idOf(one)) === at);
    return {...state, causes, builds};
  });
