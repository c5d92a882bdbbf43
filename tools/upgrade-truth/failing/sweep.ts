// tools/upgrade-truth/failing/sweep.ts: lets each external command of a script fail, on as many clusters as that takes.
import {readdirSync} from 'node:fs';
import {InputError} from '../../../base/input-error.ts';
import {temporaryFolder} from '../../../deployment/files/temporary-folder.ts';
import type {Score} from '../outages/score.ts';
import {scoreOnMachines} from '../outages/try-outage.ts';
import {byAge, type Form, minorIn, type RealPast} from '../past.ts';
import type {TrialOptions} from '../trial.ts';
import {type ChangeKind, failInChange} from './changes.ts';
import {failInOutage, isOutage, type OutageKind} from './recoveries.ts';

/** What the operator does, how the members are run, and their minor release. A seed is a place in this list. */
const COURSES: readonly (readonly [ChangeKind | OutageKind, Form, number])[] = [
  ['upgrade', 'systemd-unit', 6],
  ['rollback', 'static-pod', 5],
  ['refusals', 'systemd-unit', 6],
  ['one member is lost', 'compose', 7],
  ['the quorum is lost', 'systemd-unit', 5],
];

export const COURSE_COUNT = COURSES.length;

function pastOf(form: Form, minors: readonly number[], {binaries}: TrialOptions): RealPast {
  const [created = '', ...route] = minors.map((minor) => {
    const release = [...binaries.keys()].sort(byAge).findLast((one) => minorIn(one) === minor);
    if (release === undefined) throw new InputError(`--failing needs etcd 3.${minor} in a folder of --etcd`);
    return release;
  });
  return {created, route, form, size: 3, events: [], settings: {}, hasWalDir: false};
}

/**
 * Returns a score for each cluster. A cluster ends at its first violation, and the next one has the faults that are left.
 * A sample has only one cluster.
 */
export async function sweepCourse(seed: number, sample: number, options: TrialOptions): Promise<Score[]> {
  const course = COURSES[seed - 1];
  if (course === undefined) throw new InputError(`--failing has the seeds 1..${COURSE_COUNT}`);
  const [kind, form, minor] = course;
  const past = pastOf(form, isOutage(kind) ? [minor] : [minor, minor + 1], options);
  const sweep = {tried: temporaryFolder(), sample};
  const scores: Score[] = [];
  for (let triedCount = 0; ;) {
    const keepIn = `${options.keepIn}-${scores.length + 1}`;
    const score = await scoreOnMachines({past}, {...options, keepIn}, (cluster, own) =>
      isOutage(kind) ? failInOutage(cluster, kind, sweep, own) : failInChange(cluster, kind, sweep, own),
    );
    const newCount = readdirSync(sweep.tried).length - triedCount;
    triedCount += newCount;
    score.outcome = `${kind}, ${form} of ${past.created}: ${newCount} faults, ${triedCount} so far`;
    if (triedCount === 0) score.problem ??= {of: 'the tool', text: 'no command has failed'};
    console.log(`seed ${seed}, cluster ${scores.length + 1}: ${score}`);
    scores.push(score);
    if (newCount === 0 || sample > 1) return scores;
  }
}
