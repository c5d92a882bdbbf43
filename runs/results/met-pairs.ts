// runs/results/met-pairs.ts: which pairs of a setting, an option, a state and a recovery have never met in a campaign.
import type {FeatureKind, MetPairs} from '../../reports/campaign/campaign-report.ts';
import {STATES} from '../jobs/cluster-states.ts';
import {RECOVERIES} from '../jobs/pairs.ts';
import {possibleSettings} from '../jobs/plan-settings.ts';
import {possibleOptions} from '../jobs/request-options.ts';
import type {Tally} from './tally.ts';

function kindOf(name: string): FeatureKind {
  if (STATES.some((state) => state === name)) return 'state';
  if (RECOVERIES.includes(name)) return 'recovery';
  return /^[A-Z]\w*\//.test(name) ? 'option' : 'setting';
}

/** Undefined: no line has them, as with `run`, or with the shards of an earlier release. */
export function metPairsOf({met, releases}: Pick<Tally, 'met' | 'releases'>, isModel: boolean): MetPairs | undefined {
  if (met.size === 0) return undefined;
  const possible = [...STATES, ...RECOVERIES, ...possibleOptions(releases), ...possibleSettings(releases, isModel)];
  const all = [...new Set([...possible, ...met.keys()])].sort().map((name) => ({name, kind: kindOf(name)}));
  const occurred = all.filter(({name}) => met.has(name));
  const haveMet = (a: string, b: string): boolean => met.get(a)?.has(b) === true || met.get(b)?.has(a) === true;
  const rows = occurred.map(({name, kind}) => {
    const partners = occurred.filter((other) => other.kind !== kind).map((other) => other.name);
    return {name, kind, partnerCount: partners.length, missed: partners.filter((other) => !haveMet(name, other))};
  });
  // The rarer feature of a pair is its hole, so the pair is listed there.
  const neverMet = rows
    .filter(({missed}) => missed.length > 0)
    .sort((a, b) => b.missed.length / b.partnerCount - a.missed.length / a.partnerCount)
    .map(({name, kind, missed}, at, sorted) => {
      const listed = new Set(sorted.slice(0, at).map((row) => row.name));
      return {name, kind, others: missed.filter((other) => !listed.has(other))};
    });
  const absent = Map.groupBy(
    all.filter(({name}) => !met.has(name)),
    ({kind}) => kind,
  );
  return {
    // Each pair is in two rows.
    count: rows.reduce((sum, {partnerCount}) => sum + partnerCount, 0) / 2,
    metCount: rows.reduce((sum, {partnerCount, missed}) => sum + partnerCount - missed.length, 0) / 2,
    neverOccurred: [...absent].map(([kind, features]) => ({kind, names: features.map(({name}) => name)})),
    neverMet: neverMet.filter(({others}) => others.length > 0),
  };
}
