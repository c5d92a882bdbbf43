// commands/upgrade/on-binaries/decide.ts: the verdict after real binaries have run.
// Guarantee: a route on which they fail is never recommended, and a run without a result makes no answer green.

import {isGivenToBinaries} from '../../../deployment/on-binaries/member-settings.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import type {Problem, UpgradeAnswer} from '../answer.ts';
import {safetyOf} from '../answer.ts';
import {type BinaryRun, type BinarySetup, howToAdd, ONLY_BINARIES_FAIL} from './binary-run.ts';

const hasFailed = ({failure}: BinaryRun): boolean => failure !== undefined && failure.isUndecided !== true;
const hasPassed = ({failure, missing}: BinaryRun): boolean => failure === undefined && missing.length === 0;

/** A crash or another accident must hit a certain moment, so a few runs that pass say little. */
const needsAccident = ({cause, needsBadLuck}: Problem): boolean =>
  needsBadLuck === true || cause.ways[0].setting.trouble !== 'none';

const KIND_TEXT: Readonly<Record<BinaryRun['kind'], string>> = {
  requested: 'as requested',
  recommended: 'as recommended',
  problem: 'as in the model',
  'unchanged-config': 'with the unchanged configuration',
};

function resultOf(run: BinaryRun, problems: readonly Problem[]): string {
  const {kind, releases, missing, failure, problemIndex = -1} = run;
  const problem = problems[problemIndex];
  const how =
    problem === undefined
      ? KIND_TEXT[kind]
      : problem.flags === undefined
        ? `if ${problem.condition ?? 'the cluster is as in the failure of the model'}`
        : 'with unchanged flags';
  const result =
    missing.length > 0
      ? `not run; ${howToAdd(missing)}`
      : failure === undefined
        ? 'passes'
        : `${failure.isUndecided === true ? 'no result' : 'fails'}: ${failure.message}${failure.logs === undefined ? '' : ` (logs: ${failure.logs})`}`;
  return `${releases.join(' -> ')}, ${how}: ${result}`;
}

/** `answer`: that of the model, before anything that needs no run was added. */
export function decidedByBinaries(
  answer: UpgradeAnswer,
  runs: readonly BinaryRun[],
  setup: BinarySetup = {hasTls: false, notes: [], certificates: []},
): UpgradeAnswer {
  const {upgrade, problems: found} = answer;
  const isRefuted = (problem: Problem, index: number): boolean =>
    !needsAccident(problem) && runs.some((run) => run.problemIndex === index && hasPassed(run));
  const requested = runs.find(({kind}) => kind === 'requested');
  const refuted = requested !== undefined && hasPassed(requested) ? found.filter(isRefuted) : [];
  const problems = found.filter((problem) => !refuted.includes(problem));
  const ofData = problems.filter(({flags}) => flags === undefined);
  const isPlain = refuted.length > 0 && ofData.length === 0;
  // That is the route which the answer would call safe.
  const last = (isPlain ? undefined : runs.find(({kind}) => kind === 'recommended')) ?? requested;
  const recommended = isPlain ? upgrade.route : answer.recommended;
  const failed = last !== undefined && hasFailed(last) && recommended !== undefined ? last : undefined;
  const isUnexpected =
    requested !== undefined &&
    hasFailed(requested) &&
    ofData.every(({condition, needsBadLuck}) => condition !== undefined && !needsBadLuck);
  const unexpected = failed ?? (isUnexpected ? requested : undefined);
  const what = `Real binaries fail on ${unexpected?.releases.join(' -> ')}: ${unexpected?.failure?.message}`;
  const isTried = last !== undefined && (hasPassed(last) || hasFailed(last));
  const undecided = [
    ...answer.undecided,
    ...(isTried || last === undefined ? [] : [`real binaries: ${resultOf(last, found)}`]),
  ];
  const unsimulatedFlags = (answer.unsimulatedFlags ?? []).filter(
    (flag) => !isTried || !isGivenToBinaries(flag.slice(2)),
  );
  const route = failed === undefined ? recommended : undefined;
  return {
    ...answer,
    safety: unexpected === undefined ? safetyOf(problems, [...undecided, ...unsimulatedFlags]) : 'not-safe',
    problems,
    undecided,
    unsimulatedFlags,
    recommended: route,
    steps: route === answer.recommended ? answer.steps : route && stepsOf(route, upgrade),
    ...(unexpected === undefined ? {} : {restartProblems: [{condition: undefined, what, advice: what}]}),
    binaries: {
      runs,
      ...setup,
      certificates: last !== undefined && hasPassed(last) ? setup.certificates : [],
      results: runs.map((run) => resultOf(run, found)),
      disagreements: [
        ...(unexpected === undefined ? [] : [ONLY_BINARIES_FAIL]),
        ...refuted.map((problem) => `The model fails where the binaries pass, and they decide: ${problem.what}.`),
        ...runs
          .filter((run) => run.kind === 'unchanged-config' && hasPassed(run))
          .map(
            ({releases}) =>
              `Unlike the model, your binary of ${releases.at(-1)} starts with the unchanged configuration. Change it anyway: the setting may have no effect.`,
          ),
      ],
    },
  };
}
