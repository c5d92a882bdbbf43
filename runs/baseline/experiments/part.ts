// runs/baseline/experiments/part.ts: one part of the experiments, which is one run of a campaign: a few seconds of the systematic search,
// or drawn ones. Guarantee: it is a function of its task and its seed.
import {must} from '../../../base/assert.ts';
import {Random} from '../../../base/random.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {Draws} from './drawn.ts';
import {type Lab, labsOf} from './lab.ts';
import {PartSearch} from './part-search.ts';
import {scheduleOf} from './schedule.ts';
import {type ExperimentsTask, systematicCountBefore} from './task.ts';
import {type Tried, triedIn} from './tried.ts';

export interface PartResult {
  readonly tried: Tried;
  /** Of its first finding that is not accepted, or else of an accepted one. Its plan has that experiment alone. */
  readonly record: RunRecord | undefined;
  /** The record shows changed behaviour, which breaks no guarantee and does not contradict the model. */
  readonly hasChangedOnly: boolean;
  readonly totals: Lab['totals'];
}

/** `isAccepted`: such a finding does not end the part. Throws InputError. */
export function makePart(task: ExperimentsTask, seed: number, isAccepted: (finding: Finding) => boolean): PartResult {
  const schedule = scheduleOf(task);
  const {catalog, isAimed} = schedule;
  const number = systematicCountBefore(task.index + 1) - 1;
  const systematic = schedule.part(number);
  const known = systematic ?? must(schedule.all.at(-1), 'there is a part');
  const isDrawn = systematic === undefined || number < systematicCountBefore(task.index);
  const {build, baseline} = labsOf(task);
  const search = new PartSearch({build, baseline, seed, isAccepted, known});
  if (isDrawn)
    search.draw(
      new Draws({catalog, isAimed, release: task.build.release, places: known.places, random: Random.fromSeed(seed)}),
      systematic === undefined,
    );
  else search.make(known.units, []);
  const isLast = known.isPlanComplete && schedule.part(number + 1) === undefined;
  const place = {number: isDrawn ? undefined : number, partCount: isLast ? schedule.all.length : undefined};
  const isFirstOfSurvey = !isDrawn && schedule.part(number - 1)?.planned !== known.planned;
  const shown = search.found ?? search.changed[0] ?? search.accepted;
  const surveyCost = isDrawn ? 0 : known.surveyCost - (schedule.part(number - 1)?.surveyCost ?? 0);
  const cost = Math.round(surveyCost + build.cost + (baseline?.cost ?? 0));
  const tried = triedIn({...search, ...place, cost, index: task.index, known, isFirstOfSurvey, shown});
  const hasChangedOnly = shown !== undefined && shown === search.changed[0];
  return {tried, record: shown?.record, hasChangedOnly, totals: build.totals};
}
