// upgrade/snapshot-answer.ts: the answer for a cluster of which only a snapshot file is known. Its database is tried on members whose logs are
// made up. What the real logs may contain is tried as without data, on clusters that fit the facts.
import type {Problem, UpgradeAnswer} from './answer.ts';
import {safetyOf} from './answer.ts';
import type {Upgrade} from './runs.ts';
import type {Allowed} from './setting.ts';
import type {UserData} from './user-data.ts';
import {allowedWith} from './user-data.ts';

type Ask = (upgrade: Upgrade, allowed: Allowed) => Promise<UpgradeAnswer>;

const NO_RAFT_SNAPSHOT = 'a member has taken no raft snapshot since the learners were promoted';

/** `upgrade` has the members of `data`. `allowed` is for the runs without them. */
export async function answerFromSnapshot(
  upgrade: Upgrade,
  data: UserData,
  allowed: Allowed,
  ask: Ask,
): Promise<UpgradeAnswer> {
  const {data: _data, ...withoutData} = upgrade;
  const stored = await storedAnswer(upgrade, data, ask);
  // Nothing that the logs contain makes such a cluster safe.
  if (stored.recommended === undefined) return stored;
  const pasts = await ask(withoutData, allowed);
  const more = pasts.problems.filter((problem) => !stored.problems.some((known) => isSame(known, problem)));
  const problems = [...stored.problems, ...more];
  const route = pasts.problems.length === 0 ? stored.recommended : pasts.recommended;
  const isTried = route === undefined || JSON.stringify(route) === JSON.stringify(stored.recommended);
  // A workaround for the logs must pass on the database, too.
  const last = isTried ? stored : await ask({...upgrade, route}, allowedWith(data));
  const undecided = [...new Set([...stored.undecided, ...pasts.undecided])];
  const isUndecided = stored.safety === 'undecided' || pasts.safety === 'undecided';
  return {
    ...stored,
    safety: problems.length === 0 && isUndecided ? 'undecided' : safetyOf(problems, []),
    problems,
    recommended: route === undefined ? undefined : last.recommended,
    steps: route === undefined ? undefined : last.steps,
    undecided,
    runCount: stored.runCount + pasts.runCount + (isTried ? 0 : last.runCount),
  };
}

/** 3.6 corrects lost promotions from the v2 store of the newest raft snapshot. The file does not show whether there is one, so both are tried. */
async function storedAnswer(upgrade: Upgrade, data: UserData, ask: Ask): Promise<UpgradeAnswer> {
  const {withSavedPromotions} = data.snapshot ?? {};
  const worst = await ask(upgrade, allowedWith(data));
  if (withSavedPromotions === undefined || worst.problems.every(({flags}) => flags !== undefined)) return worst;
  const best = await ask({...upgrade, data: withSavedPromotions}, allowedWith(data));
  if (best.safety === 'undecided') return worst;
  const problems = worst.problems.map((problem) =>
    problem.condition !== undefined || best.problems.some((other) => isSame(other, problem))
      ? problem
      : {...problem, condition: NO_RAFT_SNAPSHOT},
  );
  return {...worst, problems, safety: safetyOf(problems, []), runCount: worst.runCount + best.runCount};
}

const isSame = (one: Problem, other: Problem): boolean =>
  one.what === other.what || (one.cause.ids.length > 0 && one.cause.ids.join() === other.cause.ids.join());
