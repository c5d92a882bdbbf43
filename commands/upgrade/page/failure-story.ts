// commands/upgrade/page/failure-story.ts: explains a problem of an upgrade as the failed run of a case.
// Guarantee: the run is never one on the user's data, and has no flag with a secret. So no page can show either.

import {staleLearners} from '../../../deployment/data/cluster-facts.ts';
import type {Setting} from '../../../deployment/steps/setting.ts';
import {PROPERTIES, usualIn} from '../../../deployment/steps/setting.ts';
import type {Upgrade} from '../../../deployment/steps/upgrade.ts';
import type {Walk} from '../../../deployment/steps/walk.ts';
import {failureOf} from '../../../deployment/steps/walk.ts';
import {mainFinding} from '../../../explain/cause/failure.ts';
import {caseStory} from '../../../explain/story/case-story.ts';
import {bugCause} from '../../../explain/story/cause-of.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {recordOf} from '../../../library/journal/record.ts';
import type {Story} from '../../../reports/story/story.ts';
import type {Problem} from '../answer.ts';
import {isPossible} from '../explore.ts';

const MAY_BE_SECRET = /token$|password|secret|^discovery/;

/** Undefined: no simulated cluster fails in the same way. `command`: what gives the answer again. */
export async function failureStory(upgrade: Upgrade, problem: Problem, command: string): Promise<Story | undefined> {
  const original = await recordLike(upgrade, problem);
  if (original === undefined) return undefined;
  const {ids, isProven} = problem.cause;
  // It is not shrunk: without some of its steps, an upgrade fails in other ways, which say nothing about this problem.
  const story = caseStory({
    original,
    small: original,
    known: undefined,
    isMinimal: false,
    trials: 0,
    command,
    place: 'the failed upgrade',
  });
  if (story === undefined) return undefined;
  // The user has written no case.
  const title = mainFinding(original)?.check === 'expectation' ? `The ${titleOf(upgrade)} fails` : story.title;
  if (ids.length === 0) return {...story, title};
  const proof = isProven ? {proof: 'the same upgrades pass if only this is fixed'} : {};
  return {
    ...story,
    title,
    cause: {...bugCause(ids, {certainty: isProven ? 'proven' : 'possible', isExact: false}), ...proof},
  };
}

const titleOf = ({now, route}: Upgrade): string =>
  `upgrade from ${now ?? route[0]?.release} to ${route.at(-1)?.release}`;

async function recordLike(upgrade: Upgrade, problem: Problem): Promise<RunRecord | undefined> {
  // The answer names an exit first.
  const failed = problem.cause.ways.flatMap((way) => [way, ...way.similar]);
  const {setting, seed, failure} = failed.find((one) => one.failure.exit !== undefined) ?? problem.cause.ways[0];
  const {now, by, flags} = upgrade;
  const route = problem.foundOn ?? upgrade.route;
  const harmless = Object.fromEntries(Object.entries(flags).filter(([name]) => !MAY_BE_SECRET.test(name)));
  const bare: Omit<Walk, 'setting'> = {route, by, flags: harmless, ...(now === undefined ? {} : {now})};
  const isOwn = upgrade.data === undefined;
  for (const one of isOwn ? [setting] : standIns(upgrade).filter((each) => isPossible(each, bare))) {
    let record: RunRecord | undefined;
    const found = await failureOf({...bare, setting: one}, {seed}, (run) => {
      record = recordOf(run, {title: titleOf(upgrade), name: 'upgrade', options: {}, seed, isBroken: false});
    });
    if (found?.rule === failure.rule && found.error === failure.error && found.exit?.release === failure.exit?.release)
      return record;
  }
  return undefined;
}

/** Clusters that can have the past of the user's, the most probable first. */
function standIns({facts}: Upgrade): Setting[] {
  const usual = usualIn({});
  const first = facts !== undefined && staleLearners(facts).length > 0 ? 'promoted-learner' : usual.past;
  const pasts = new Set([first, ...PROPERTIES.past] as const);
  return [...pasts].flatMap((past) => PROPERTIES.writes.map((writes) => ({...usual, past, writes})));
}
