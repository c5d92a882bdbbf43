// upgrade/document/verdict.ts: the first lines of an answer. They must be enough to decide.
import {counted} from '../../reports/format.ts';
import {hopOf} from '../../scenarios/operations/paths.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {Problem, UpgradeAnswer} from '../answer.ts';
import {stagesFrom} from '../route.ts';
import type {Upgrade} from '../runs.ts';
import {configProblemsOf} from './configuration.ts';
import type {Block, Circumstances, Verdict} from './document.ts';
import {bullets, paragraph} from './document.ts';
import {pathText} from './problems.ts';

export function verdictOf(answer: UpgradeAnswer, {hasPlan = false}: Circumstances): Verdict {
  const {safety, upgrade} = answer;
  const problems = [...answer.problems, ...configProblemsOf(answer)];
  const need = downgradeNeed(upgrade);
  const downgrade =
    need === undefined
      ? []
      : [
          paragraph(
            `Members do not start if only their binary is replaced.${hasPlan ? '' : ' Add --plan for the steps.'}`,
          ),
        ];
  // The problem that decides the verdict: one that every cluster has, if there is one.
  const first = problems.find(({condition}) => condition === undefined) ?? problems[0];
  if (first === undefined) {
    const start = `${safety === 'undecided' ? 'UNDECIDED' : 'NO PROBLEM FOUND'}  ${pathText(upgrade.route)}`;
    const headline = need === undefined ? start : `${start}, but only with ${need}`;
    return {safety, headline, blocks: [...whyUndecided(answer), ...downgrade]};
  }
  const headline = [
    first.condition === undefined ? 'NOT SAFE.' : `NOT SAFE IF ${first.condition}.`,
    ...(need === undefined ? [] : [`The downgrade needs ${need}.`]),
    ...(first.workaround === undefined ? [] : [`${first.workaround.advice}.`]),
  ].join(' ');
  const others = problems.filter((problem) => problem !== first).map(also);
  return {safety, headline, blocks: [...bullets([...new Set(others)]), ...downgrade]};
}

function also({condition, what, workaround}: Pick<Problem, 'condition' | 'what' | 'workaround'>): string {
  const intro = condition === undefined ? 'Also' : `Also if ${condition}`;
  return `${intro}: ${workaround?.advice ?? `${what}. No workaround was found`}.`;
}

/** Without it, members of the older minor do not start on the data. Undefined: the route has no such step. */
function downgradeNeed({route, now}: Upgrade): string | undefined {
  const stages = stagesFrom(route, now).map(({release}) => release);
  const left = stages.filter((release, i) => hopOf(release, stages[i + 1] ?? release) === 'down');
  const needs = left.map((release) =>
    isSince(release, '3.6.0') ? 'a downgrade job (etcdctl downgrade enable)' : '--next-cluster-version-compatible',
  );
  return needs.length === 0 ? undefined : [...new Set(needs)].join(', and then ');
}

function whyUndecided({undecided, unsimulatedFlags = []}: UpgradeAnswer): Block[] {
  const [reason] = undecided;
  if (reason !== undefined) return [paragraph(`${counted(undecided.length, 'run')} without a result: ${reason}`)];
  if (unsimulatedFlags.length === 0) return [];
  const flags = unsimulatedFlags.join(' ');
  return [
    paragraph(`etcdsim does not simulate ${flags}, which can change the result. The runs without found no problem.`),
  ];
}
