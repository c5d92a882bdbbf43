// upgrade/page/failure-story.ts: explains a problem of an upgrade as the failed run of a case.
// Guarantee: the run is never one on the user's data, and has no flag with a secret. So no page can show either.
import {InputError} from '../../base/input-error.ts';
import {cpuSeconds} from '../../campaign/cpu-time.ts';
import {caseStory} from '../../explain/case-story.ts';
import {bugCause} from '../../explain/tell.ts';
import {isExit} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {recordOf} from '../../library/case/record.ts';
import {smallCaseOf} from '../../library/case/small-case.ts';
import type {Story} from '../../reports/story.ts';
import type {Problem} from '../answer.ts';
import {staleLearners} from '../cluster-facts.ts';
import {isPossible} from '../explore.ts';
import type {Upgrade} from '../runs.ts';
import type {Setting} from '../setting.ts';
import {PROPERTIES, usualIn} from '../setting.ts';
import type {Walk} from '../walk.ts';
import {failureOf} from '../walk.ts';

const SHRINK_TRIES_MAX = 60;
const SHRINK_MS_MAX = 4_000;
const MAY_BE_SECRET = /token$|password|secret|^discovery/;
const PLACE = 'the failed upgrade';

/** Undefined: no simulated cluster fails in the same way. `command`: what gives the answer again. */
export async function failureStory(upgrade: Upgrade, problem: Problem, command: string): Promise<Story | undefined> {
  const original = await recordLike(upgrade, problem);
  if (original === undefined) return undefined;
  const {ids, isProven} = problem.cause;
  const causes = isProven ? ids : [];
  const small = await smallRun(original, causes);
  const story = caseStory({
    original,
    small: small?.record ?? original,
    known: undefined,
    isMinimal: small?.isEarly === false,
    trials: small?.tries ?? 0,
    command,
    place: PLACE,
  });
  if (story === undefined || ids.length === 0) return story;
  const proof = isProven ? {proof: 'the same upgrades pass if only this is fixed'} : {};
  return {...story, cause: {...bugCause(ids, false), ...proof}};
}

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
      const title = `upgrade from ${now ?? route[0]?.release} to ${route.at(-1)?.release}`;
      record = recordOf(run, {title, name: 'upgrade', options: {}, seed, isBroken: false});
    });
    if (found?.rule === failure.rule && found.error === failure.error && found.stage === failure.stage) return record;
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

/** Undefined: only the steps of the upgrade notice the failure, and a smaller journal does not have them. */
async function smallRun(record: RunRecord, causes: readonly string[]) {
  if (!record.findings.some((one) => one.kind === 'violation' && (one.check !== 'expectation' || isExit(one))))
    return undefined;
  const limits = {triesMax: SHRINK_TRIES_MAX, msMax: SHRINK_MS_MAX, now: () => cpuSeconds() * 1_000, causes};
  try {
    return await smallCaseOf(record, PLACE, limits);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
