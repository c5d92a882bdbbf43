// runs/baseline/experiments/drawn.ts: the experiments after and between the systematic ones. Requests come from the search's generator,
// and those that take a new path through the change are held too.
import type {Random} from '../../../base/random.ts';
import type {Move} from '../../../cluster/experiments/experiment-schema.ts';
import {fieldsOf} from '../../../cluster/generator/bindings.ts';
import type {Plain} from '../../../cluster/generator/codec.ts';
import {commonFeatures} from '../../../cluster/generator/features.ts';
import {isApiCall, type PlannedCall} from '../../../cluster/requests/request-schema.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import {callDrawer, type TopicName} from '../../../scenarios/search/space/topics.ts';
import {type Action, requests, SETTLE, type Subject} from './actions/action.ts';
import {type Catalog, rankOfMeeting, UNRELATED} from './actions/catalog.ts';
import {peerUrls} from './actions/histories.ts';
import {subjectsOfRpc} from './actions/requests.ts';
import {costOf, type Draft, inOrder, isEvent, type Pair, positionsOf} from './draft.ts';
import {isAimedAt, type Places} from './places.ts';
import type {Reach} from './survey.ts';
import {costOfUnit, type HeldPlace, type Unit} from './units.ts';

const TOPICS: Readonly<Record<Subject, readonly TopicName[]>> = {
  keys: ['keys'],
  'large values': [],
  history: ['maintenance', 'keys', 'watches'],
  watches: ['watches', 'keys'],
  leases: ['leases', 'keys'],
  'short leases': ['leases'],
  locks: ['locks', 'leases'],
  users: ['users', 'permissions'],
  members: ['members'],
};
const SEQUENCE_LENGTHS = [3, 8, 20, 40];
/** The past has so many revisions; the generator expects a dozen. */
const REVISION_COUNT = 5;
const TRIES_FOR_RPC = 30;
/** In the units of costOf(): for the holds of one pair. */
const HOLDS_COST = 1_000;
/** Weights are whole numbers. */
const WEIGHT_SCALE = 1_000;
const HOLDS_PER_PAIR = 6;
/** They would end the experiments of their cluster, or their effect comes at a time that etcd chooses. */
const UNFIT = /Auth(?:Enable|Disable)|MoveLeader|Downgrade/;

export interface DrawOptions {
  readonly random: Random;
  readonly release: string;
  readonly catalog: Catalog;
  readonly places: Places;
  readonly isAimed: boolean;
}

/** Without what would make equal experiments differ: texts with a counter, leases that expire, and ids that a URL and a second give. */
function steady(value: Plain, name = ''): Plain {
  if (name === 'TTL' && Number(value) > 0 && Number(value) < 60) return 600;
  if (name === 'peerURLs' && Array.isArray(value) && /127\.0\.0\.1/.test(`${value[0]}`))
    return peerUrls(40 + (`${value[0]}`.length % 2))['peerURLs'] ?? value;
  if (Array.isArray(value)) return value.map((item) => steady(item));
  const fields = fieldsOf(value);
  if (fields === undefined) return value;
  if (fields['$'] === 'numbered') return fields['text'] ?? '';
  if (fields['$'] === 'rev') return {...fields, plus: Number(fields['plus']) % REVISION_COUNT};
  return Object.fromEntries(Object.entries(fields).map(([field, item]) => [field, steady(item, field)]));
}

export class Draws {
  private readonly options: DrawOptions;
  private count = 0;

  constructor(options: DrawOptions) {
    this.options = options;
  }

  /** The lines of the change that it reaches, with their hits. */
  pathOf({site, lines}: Reach): string {
    const {places, isAimed} = this.options;
    const own = lines.filter(({line}) => {
      const known = places.get(line);
      return known !== undefined && (!isAimed || isAimedAt(known));
    });
    return own.length === 0
      ? ''
      : `${site.memberCount} ${[...new Set(own.map(({line, hitCount}) => `${line}${hitCount > 1 ? '+' : ''}`))].sort()}`;
  }

  /** One whose path few others take. */
  pick(reaches: readonly Reach[]): Reach {
    const {random} = this.options;
    const paths = [...new Set(reaches.map((reach) => this.pathOf(reach)))];
    const draw = (): Reach => {
      const path = random.pick(paths);
      return random.pick(reaches.filter((reach) => this.pathOf(reach) === path));
    };
    const isCheap = ({site, action}: Reach): boolean => site.memberCount === 1 && !isEvent(action);
    const first = draw();
    return isCheap(first) ? first : draw();
  }

  /** Requests like that of the lead, among others of its subject. */
  private moves({site, action}: Reach, count: number): Move[] {
    const {random, release} = this.options;
    const hasUsers = action.subjects.includes('users');
    const topics = [
      ...action.subjects.flatMap((subject) => TOPICS[subject]),
      ...(random.below(2) === 0 ? (['schema'] as const) : []),
    ];
    const features = {...commonFeatures([release], site.memberCount, 0), largeValues: false};
    const draw = callDrawer({topics, features, hasUsers, streamsRanges: action.kind === 'KV/RangeStream', random});
    const fits = (call: PlannedCall): boolean =>
      isApiCall(call) &&
      !UNFIT.test(call.rpc) &&
      (hasUsers || call.as === undefined) &&
      (call.rpc.startsWith('KV/') || subjectsOfRpc(call.rpc).some((one) => action.subjects.includes(one)));
    const calls: PlannedCall[] = [];
    while (calls.length < count) {
      const wantsLike = random.below(2) === 0;
      const drawn = draw(wantsLike ? TRIES_FOR_RPC : 2).filter(fits);
      const like = drawn.filter((call) => isApiCall(call) && action.kind.startsWith(call.rpc));
      calls.push(...(wantsLike ? like.slice(0, 3) : drawn));
    }
    return calls
      .slice(0, count)
      .filter(isApiCall)
      .map((call) => {
        const {timeoutUs: _, detached: _detached, ...rest} = {timeoutUs: 0, detached: false, ...call};
        const own = {...rest, request: fieldsOf(steady(call.request ?? {})) ?? {}} as typeof call;
        return requests(
          `${call.rpc} ${show(call.request ?? {})}${call.as === undefined ? '' : ` by ${call.as}`} (request ${++this.count})`,
          own,
        );
      });
  }

  private actionLike(reach: Reach, count: number): Action {
    const {action} = reach;
    const moves = this.moves(reach, count);
    const subjects: Subject[] = [
      ...new Set<Subject>([...action.subjects.filter((one) => one !== 'short leases'), 'leases']),
    ];
    return {
      name: count === 1 ? (moves[0]?.name ?? '') : `${count} drawn requests`,
      kind: action.kind,
      subjects,
      moves,
      rank: 1,
    };
  }

  /** Drawn requests, and then the action of the lead. */
  sequence(reach: Reach): Unit {
    const {random} = this.options;
    const {site, action} = reach;
    const drawn = this.actionLike(
      isEvent(action)
        ? {...reach, action: random.pick(this.options.catalog.at(site).filter((one) => !isEvent(one)))}
        : reach,
      random.pick(SEQUENCE_LENGTHS),
    );
    const own = action.moves.filter(({name}) => !drawn.moves.some((move) => move.name === name));
    const whole = {
      ...action,
      name: `${drawn.name} and ${action.name}`,
      subjects: [...drawn.subjects, ...action.subjects],
      moves: [...drawn.moves, ...own],
      isRead: false,
    };
    const draft: Draft = {
      site,
      actions: [whole],
      moves: [...whole.moves, SETTLE],
      ...(random.below(12) === 0 && {looks: 'restart'}),
    };
    return {rank: 0, sequences: [draft], lines: [], places: []};
  }

  /** With any action, at any of its lines: also at those that seem alike, between which a data race can hide. */
  pair(reach: Reach): Unit {
    const {random, catalog, places, isAimed} = this.options;
    const {site, action, at, lines} = reach;
    const weighted = lines.flatMap(({line, member, hitCount}) => {
      const known = places.get(line);
      const place: HeldPlace = {line, member, hit: random.between(1, hitCount), alike: [line]};
      return known === undefined
        ? []
        : [{item: place, weight: !isAimed || known.distance === 'changed' ? 12 : isAimedAt(known) ? 4 : 1}];
    });
    const chosen = [...new Set(Array.from({length: HOLDS_PER_PAIR}, () => random.pickWeighted(weighted)))];
    const others = catalog.at(site).map((item) => {
      const rank = Math.min(UNRELATED, rankOfMeeting(action, item, chosen[0]?.member ?? ''));
      const cost = costOf({site, actions: [item], moves: item.moves});
      return {item, weight: Math.ceil((WEIGHT_SCALE * (1 + UNRELATED - rank) ** 2) / cost)};
    });
    const second = !isEvent(action) && random.below(3) === 0 ? this.actionLike(reach, 1) : random.pickWeighted(others);
    const first = isEvent(action) ? action : {...action, moves: action.moves.slice(0, at + 1)};
    const pair: Pair = {site, first, at, second, ...(random.below(12) === 0 && {looks: 'restart'})};
    const sequences = positionsOf(pair)
      .slice(0, 2)
      .map((position) => inOrder(pair, position));
    const count = Math.ceil(HOLDS_COST / costOf(sequences[0] as Draft));
    return {rank: 0, pair, sequences, lines: [], places: chosen.slice(0, count)};
  }
}

/** Draws units until they cost so much. */
export function unitsFor(cost: number, draw: () => Unit): Unit[] {
  const units: Unit[] = [];
  for (let sum = 0; sum < cost; sum += costOfUnit(units.at(-1) as Unit)) units.push(draw());
  return units;
}
