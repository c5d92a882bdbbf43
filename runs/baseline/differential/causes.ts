// runs/baseline/differential/causes.ts: reduces the differences of some scripts to their causes.
// Guarantee: each cause has shown in a script of its own, with the same values on each build, with SEED_COUNT new seeds,
// and with the last of them in a new cluster.
import type {Source} from '../../../cluster/probes/experiments/observations.ts';
import {rpcOf} from '../../../reports/baseline/differential-summary.ts';
import {ONE} from '../experiments/draft.ts';
import {causeOf, type Difference, identityOf, isNewCrash} from './differences.ts';
import {draftOf, type Script} from './script.ts';
import {shrunk} from './shrink.ts';

export interface Suspect {
  readonly script: Script;
  readonly differences: readonly Difference[];
}

export interface Cause extends Suspect {
  /** The first of `differences`. The others follow from it, or are of its sort. */
  readonly difference: Difference;
}

/** Runs the scripts on both builds with one new seed. They share clusters if they can. */
export type Compare = (scripts: readonly Script[]) => Difference[][];

/** What each build shows in half of its runs passes this, and the first pair of runs, once in five hundred times. */
const SEED_COUNT = 4;
/** For one call. Each costs a few seconds. */
const SHRUNK_MAX = 5;
const ROUNDS_BEFORE_SHRINKING = 2;
const SINGLES_MAX = 60;
/** Nothing else in the same script is independent of such a difference. */
const DECISIVE: readonly Source[] = ['exit', 'response', 'stored'];

const EMPTY: Script = {site: ONE, actions: []};

export const isDecisive = ({differences}: Suspect): boolean =>
  differences.some(({source}) => DECISIVE.includes(source));

const canFailJob = ({script, differences}: Suspect): boolean =>
  differences.some(draftOf(script).failsOnlyByCrash === true ? isNewCrash : ({source}) => DECISIVE.includes(source));

export class CauseFinder {
  readonly causes: Cause[] = [];
  /** Differences for which there was no time. */
  unexaminedCount = 0;
  private readonly compare: Compare;
  private readonly known: Set<string>;

  /** `known`: the causeOf() of all that has been reported. It gets the new ones. */
  constructor(compare: Compare, known: Set<string>) {
    this.compare = compare;
    this.known = known;
  }

  examine(suspects: readonly Suspect[]): void {
    this.examineSingles(suspects);
    const rest = this.withNewKinds(suspects.flatMap((suspect) => this.withoutKnownActions(suspect)));
    // Most of what is left is chance, which shows more cheaply for all scripts together.
    let repeated = rest;
    for (let round = 0; round < ROUNDS_BEFORE_SHRINKING; round++) {
      const again = this.compare(repeated.map(({script}) => script));
      repeated = this.withNewKinds(
        repeated.map(({script, differences}, at) => ({script, differences: common(again[at] ?? [], differences)})),
      );
    }
    let count = 0;
    for (const {script, differences} of repeated) {
      const [difference] = differences.filter(this.isNew);
      if (difference === undefined) continue;
      if (count++ >= SHRUNK_MAX) this.unexaminedCount++;
      else this.confirm([shrunk(script, difference, this.compare)], () => true);
    }
  }

  /** After examine(), with its suspects: the scripts that the judge must see. */
  scriptsToJudge(suspects: readonly Suspect[]): Script[] {
    const firstWith = (fits: (difference: Difference) => boolean): Suspect[] =>
      suspects
        .filter(({differences: [first]}) => first !== undefined && fits(first) && this.isNew(first))
        .filter(canFailJob)
        .slice(0, 1);
    // An exit is worth the checks even if it has not repeated with every seed.
    const exits = [
      ...firstWith(isNewCrash),
      ...firstWith(({source, build}) => source === 'exit' && build !== undefined),
    ];
    return [...new Set([...this.causes.filter(canFailJob), ...exits])].map(({script}) => script);
  }

  /** The gateway and the proxy pass on what an RPC does. */
  private readonly isNew = (difference: Difference): boolean => {
    const {rpc = '', isIndirect = false} = rpcOf(difference.kind) ?? {};
    return !this.known.has(causeOf(difference)) && !(isIndirect && this.known.has(rpc));
  };

  /** Most changes show in one request on one member. What every start or past shows comes first, so that no request gets the blame. */
  private examineSingles(suspects: readonly Suspect[]): void {
    const all = suspects.flatMap(({script, differences}) =>
      differences.filter(this.isNew).map((one) => ({script, ...one})),
    );
    if (all.length === 0) return;
    const ofRequests = all.filter(
      ({script, action}) => action !== undefined && action.kind !== 'command' && script.actions.includes(action),
    );
    const firsts = [...Map.groupBy(ofRequests, (one) => `${causeOf(one)} ${one.action?.caller}`).values()].flatMap(
      ([first]) => first?.action ?? [],
    );
    const singles = [...new Set(firsts)]
      .filter(({needsPeers, usesUpCluster}) => needsPeers !== true && usesUpCluster !== true)
      .slice(0, SINGLES_MAX)
      .map((action): Script => ({site: ONE, actions: [action]}));
    this.confirm([EMPTY, ...singles], ({actions}, [first]) => actions.length === 0 || first?.source === 'response');
  }

  private confirm(
    scripts: readonly Script[],
    counts: (script: Script, differences: readonly Difference[]) => boolean,
  ): void {
    let open = this.compare(scripts).map((differences, at) => ({
      script: scripts[at] as Script,
      differences: differences.filter(this.isNew),
    }));
    for (let seed = 1; seed < SEED_COUNT; seed++) {
      open = open.filter(({differences}) => differences.length > 0);
      const rest = open.map(({script}) => script);
      // In a shared cluster, a script can differ only because an earlier one has.
      const again = seed < SEED_COUNT - 1 ? this.compare(rest) : rest.flatMap((script) => this.compare([script]));
      open = open.map(({script, differences}, at) => ({script, differences: common(differences, again[at] ?? [])}));
    }
    const ofAll = new Set(open.flatMap(({script, differences}) => (script === EMPTY ? differences.map(causeOf) : [])));
    for (const {script, differences: all} of open) {
      const differences = script === EMPTY ? all : all.filter((one) => !ofAll.has(causeOf(one)));
      if (differences.length > 0 && counts(script, differences)) this.keep(script, differences);
    }
  }

  private keep(script: Script, differences: readonly Difference[]): void {
    const isOne = isDecisive({script, differences});
    // A message and its fields are one sort, and so are the names and the values of metrics.
    const sortOf = ({source}: Difference): string =>
      isOne ? '' : source.replace(/ (field|name)$/, '').replace('gauge', 'metric');
    for (const own of Map.groupBy(differences, sortOf).values())
      this.causes.push({script, difference: own[0] as Difference, differences: own});
    for (const one of differences) this.known.add(causeOf(one));
    const own = rpcOf(differences[0]?.kind ?? '');
    if (own?.isIndirect === false) this.known.add(own.rpc);
  }

  /** What still differs without the requests that are known to differ has another cause. */
  private withoutKnownActions({script, differences}: Suspect): Suspect[] {
    const explained = new Set(
      differences.flatMap((one) => (one.source === 'response' && !this.isNew(one) ? (one.action ?? []) : [])),
    );
    const actions = script.actions.filter((action) => !explained.has(action));
    const isExplained = actions.length === 0 && script.actions.length > 0;
    return isExplained ? [] : [{script: {...script, actions}, differences: differences.filter(this.isNew)}];
  }

  /** One script is enough for each kind, and the shortest is the cheapest to examine. */
  private withNewKinds(suspects: readonly Suspect[]): Suspect[] {
    const seen = new Set<string>();
    return suspects
      .toSorted((a, b) => a.script.actions.length - b.script.actions.length)
      .filter(
        ({differences}) => differences.map(causeOf).filter((cause) => !seen.has(cause) && seen.add(cause)).length > 0,
      );
  }
}

/** Those of the first list that the second has too. */
function common(first: readonly Difference[], second: readonly Difference[]): Difference[] {
  const identities = new Set(second.map(identityOf));
  return first.filter((one) => identities.has(identityOf(one)));
}
