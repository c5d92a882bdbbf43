// runs/baseline/differential/differences.ts: in what two runs of one script differ.

import {must} from '../../../base/assert.ts';
import {kindOfField} from '../../../cluster/evidence/specification/first-difference.ts';
import {allMovesOf, disturbs, type Move, type MoveOf} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {AFTER_SIGTERM} from '../../../cluster/probes/experiments/moves.ts';
import {type Observation, SOURCES, type Source} from '../../../cluster/probes/experiments/observations.ts';
import {crashIn} from '../../../cluster/probes/experiments/outcome.ts';
import {isCrashMessage} from '../../../history/findings/crash-site.ts';
import {SETTLE} from '../../../scenarios/search/space/moves.ts';
import type {Action} from '../experiments/actions/action.ts';
import {experimentOf} from '../experiments/draft.ts';
import type {ScriptRun} from './run-scripts.ts';
import {allActionsOf, draftOf, type Script} from './script.ts';
import {START_OF_SERVER} from './server-start.ts';

export interface Difference extends Pick<Observation, 'source' | 'place' | 'subject'> {
  /** Of a response or of stored data, as `kvs[2].lease`. Empty: the whole. */
  readonly field: string;
  /** Undefined: that build has nothing there. */
  readonly build: unknown;
  readonly baseline: unknown;
  /** The same for all differences that look like one change, in any script. Users accept a change by it. */
  readonly kind: string;
  /** The action whose own result or output it is. */
  readonly action: Action | undefined;
}

/** Further ones mostly repeat these for other keys. */
const FIELDS_MAX = 8;

/** With peers, faults or timers, a count depends on timing, which any change can move a little. */
const isFarApart = (a: number, b: number): boolean => Math.abs(a - b) > Math.max(1, Math.min(Math.abs(a), Math.abs(b)));

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;
export const errorIn = (value: unknown): string | undefined =>
  isObject(value) && typeof value['error'] === 'string' ? value['error'] : undefined;
const isByMember = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isObject(value) && Object.keys(value).length > 0 && Object.keys(value).every((name) => /^m\d+$/.test(name));

/** Has a member or a command crashed on the build, and not in that way on the baseline? */
export const isNewCrash = ({source, subject, build, baseline}: Difference): boolean =>
  source === 'exit'
    ? build !== undefined && isCrashMessage(subject)
    : crashIn(build) !== undefined && crashIn(baseline) === undefined;

type Field = Pick<Difference, 'field' | 'build' | 'baseline'>;

/** An error and a success differ as a whole. Members that agree have one result, so that stands for each of them. */
function* fieldsThatDiffer(build: unknown, baseline: unknown, field = ''): Generator<Field> {
  if (JSON.stringify(build) === JSON.stringify(baseline)) return;
  if (isByMember(build) || isByMember(baseline)) {
    const ofMember = (value: unknown, member: string): unknown => (isByMember(value) ? value[member] : value);
    for (const member of new Set([build, baseline].filter(isByMember).flatMap(Object.keys)))
      yield* fieldsThatDiffer(ofMember(build, member), ofMember(baseline, member), field);
  } else if (!isObject(build) || !isObject(baseline) || (errorIn(build) ?? errorIn(baseline)) !== undefined) {
    yield {field, build, baseline};
  } else {
    for (const name of new Set([...Object.keys(baseline), ...Object.keys(build)])) {
      const inner = Array.isArray(build) ? `${field}[${name}]` : field === '' ? name : `${field}.${name}`;
      yield* fieldsThatDiffer(build[name], baseline[name], inner);
    }
  }
}

/** The names under which a move has results. */
function namesOf(move: Move): string[] {
  const streams =
    move.do === 'requests'
      ? move.calls.flatMap((call) => (call.op === 'send' ? `stream ${call.stream} of ${call.rpc}` : []))
      : [];
  return [move.name, `${move.name}${AFTER_SIGTERM}`, ...streams];
}

/** Users' accept files have these words. `gateway` is the one for JSON. */
const WAYS = {clientv3: 'clientv3 ', 'grpc-proxy': 'proxy ', gateway: 'tcp-gateway '} as const;

function wayOf({route, server, through}: MoveOf<'requests'>): string {
  if (route !== undefined) return 'gateway ';
  if (through !== undefined) return WAYS[through];
  return server?.startsWith('proxy') === true ? WAYS['grpc-proxy'] : '';
}

function kindOf({source, place, subject}: Observation, field: string, move: Move | undefined): string {
  const path = kindOfField(field)
    .replace(/^watch -?\d+\.?/, 'events ')
    .trim();
  const [call] = move?.do === 'requests' ? move.calls : [];
  const way = move?.do === 'requests' ? wayOf(move) : '';
  const kinds: Readonly<Record<Source, () => string>> = {
    exit: () => `exit ${subject}`,
    response: () => `${way}${call !== undefined && 'rpc' in call ? call.rpc : place} ${path || 'result'}`,
    output: () => `output ${place}`,
    stored: () => `stored ${subject} ${path}`.trim(),
    log: () => `log ${subject}`,
    'log field': () => `log ${subject.split('\n').slice(0, 2).join(' ')}`,
    'log format': () => 'log format',
    'metric name': () => `metric ${subject}`,
    gauge: () => `gauge ${subject.replace(/\{.*/, '')}`,
    metric: () => `metric ${subject.replace(/\{.*/, '')}`,
  };
  return kinds[source]();
}

/** The likeliest causes come first, and responses in the order of their requests. */
export function differencesOf(script: Script, build: ScriptRun, baseline: ScriptRun): Difference[] {
  if ((build.obstacle ?? baseline.obstacle) !== undefined) return [];
  const keys = [...new Set([...baseline.observed.keys(), ...build.observed.keys()])].filter(
    (key) => build.observed.get(key)?.value !== baseline.observed.get(key)?.value,
  );
  if (keys.length === 0) return [];
  const experiment = experimentOf(draftOf(script));
  const hasTiming =
    script.site.memberCount > 1 ||
    experiment.moves.some((move) => disturbs(move) || (move.do === 'wait' && move !== SETTLE));
  const moves = new Map(
    allMovesOf(experiment)
      .toReversed()
      .flatMap((move) => namesOf(move).map((name) => [name, move] as const)),
  );
  const shared = new Set([...experiment.past, ...experiment.looks].flatMap(namesOf));
  const actions = new Map(
    allActionsOf(script).flatMap((action) => action.moves.flatMap(namesOf).map((name) => [name, action] as const)),
  );
  // The stream of the past comes first, but shows what later requests have done.
  const order = [...allMovesOf(experiment).map(({name}) => name), ...moves.keys()];
  const all = keys.flatMap((key): Difference[] => {
    const [own, other] = [build.observed.get(key), baseline.observed.get(key)];
    const seen = must(own ?? other, 'one of the runs has this key');
    const {source, place, subject} = seen;
    // What follows an exit is missing because of it.
    const isCutOff = (own === undefined && !build.isWhole) || (other === undefined && !baseline.isWhole);
    if (isCutOff && source !== 'exit') return [];
    const [got, expected] = [own, other].map((one) => one && JSON.parse(one.value));
    if (source === 'metric' && hasTiming && !isFarApart(got ?? 0, expected ?? 0)) return [];
    // Some of etcd's gauges only count up.
    if (source === 'gauge' && got !== undefined && expected !== undefined) return [];
    const action = shared.has(place) ? undefined : actions.get(place);
    const fields: Field[] = [];
    for (const field of fieldsThatDiffer(got, expected)) if (fields.push(field) === FIELDS_MAX) break;
    return fields.map((one) => ({
      source,
      place,
      subject,
      ...one,
      action,
      kind: kindOf(seen, one.field, moves.get(place)),
    }));
  });
  // All that such a server no longer logs or answers follows from its crash.
  const crashedStart = all.find((one) => one.place === START_OF_SERVER && isNewCrash(one));
  if (crashedStart !== undefined) return [crashedStart];
  const messages = new Set(all.filter(({source}) => source === 'log').map(({subject}) => subject));
  const metrics = all.filter(({source}) => source === 'metric name').map(({subject}) => subject);
  const isRepeated = ({source, subject}: Difference): boolean =>
    source === 'log field'
      ? messages.has(subject.replace(/\n.*/s, ''))
      : source === 'metric' && metrics.some((name) => subject.startsWith(name));
  return all
    .filter((one) => !isRepeated(one))
    .sort(
      (a, b) =>
        Number(isNewCrash(b)) - Number(isNewCrash(a)) ||
        SOURCES.indexOf(a.source) - SOURCES.indexOf(b.source) ||
        Number(a.action === undefined) - Number(b.action === undefined) ||
        order.indexOf(a.place) - order.indexOf(b.place),
    );
}

/** Equal if two pairs of runs have differed in the very same way. */
export const identityOf = ({source, place, subject, field, build, baseline}: Difference): string =>
  JSON.stringify([source, place, subject, field, build, baseline]);

/** Equal for differences that are reported as one. Two errors of one RPC are two changes. */
export function causeOf(difference: Difference): string {
  const {kind, source, build, baseline} = difference;
  // A harmless change of the same kind must not hide it.
  if (isNewCrash(difference)) return `${kind} crash`;
  const isOfError = source === 'response' && (errorIn(build) ?? errorIn(baseline)) !== undefined;
  return isOfError ? `${kind} ${errorIn(build)}` : kind;
}
