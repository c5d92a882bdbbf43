// runs/baseline/differential/wording.ts: a cause as a change of behaviour, in the parts of a sentence.

import {crashIn, HANGS} from '../../../cluster/probes/experiments/outcome.ts';
import {isCrashMessage} from '../../../history/findings/crash-site.ts';
import type {BehaviourChange} from '../../../reports/baseline/differential-summary.ts';
import {someOf} from '../../../reports/format.ts';
import {nameOfSetting} from '../../../scenarios/search/space/settings.ts';
import {callsOf} from '../experiments/actions/action.ts';
import type {Cause} from './causes.ts';
import {type Difference, errorIn} from './differences.ts';
import type {Script} from './script.ts';

const VALUE_LENGTH_MAX = 90;
const CONTEXT_LENGTH = 25;
/** The page has so many. */
const OTHERS_MAX = 20;
const FIRST_HTTP_ERROR = 400;

const cut = (text: string): string => (text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX)}…` : text);
const shown = (value: unknown): string => (value === undefined ? 'missing' : JSON.stringify(value));

/** Long texts begin shortly before their first difference, which would otherwise be cut off. */
function fromDifference(...texts: [string, string]): string[] {
  const [one, other] = texts;
  let same = 0;
  while (same < one.length && one[same] === other[same]) same++;
  const isLong = Math.max(one.length, other.length) > VALUE_LENGTH_MAX && same > CONTEXT_LENGTH;
  return texts.map((text) => cut(isLong ? `…${text.slice(same - CONTEXT_LENGTH)}` : text));
}

/** In the present and in the past. */
function verbsOf(result: unknown): readonly [string, string] {
  const error = errorIn(result)?.replace(/^etcdserver: /, '');
  if (error !== undefined) return [`fails with "${cut(error)}"`, `failed with "${cut(error)}"`];
  const status: unknown = Object(result).status;
  if (typeof status === 'number' && status >= FIRST_HTTP_ERROR)
    return [`fails with status ${status}`, `failed with status ${status}`];
  const crash = crashIn(result);
  if (crash !== undefined) return [`crashes with "${cut(crash)}"`, `crashed with "${cut(crash)}"`];
  if (result === HANGS) return ['gets no response', 'got no response'];
  if (result === 'keeps running') return ['keeps running', 'kept running'];
  if (typeof result === 'string' && /^(exit code|signal) /.test(result))
    return [`ends with ${result}`, `ended with ${result}`];
  return ['succeeds', 'succeeded'];
}

function fieldText({source, field}: Difference): string {
  // Several calls, and a stream, have a list of responses.
  const [, index, inner] = (source === 'response' ? /^\[(\d+)\]\.?(.*)$/s.exec(field) : null) ?? [];
  if (index !== undefined) return `${inner === '' ? '' : `${inner} of `}response ${Number(index) + 1}`;
  // etcd answers a request for progress with the id -1.
  return field.replace(/^watch -1\b/, 'the response to a request for progress');
}

function changeOfValue(difference: Difference): string {
  const {build, baseline} = difference;
  const field = fieldText(difference);
  const [[now], [same, before]] = [verbsOf(build), verbsOf(baseline)];
  if (now !== same) return `${field === '' ? '' : `${field} `}now ${now}; before, it ${before}`;
  const [own, other] = fromDifference(shown(build), shown(baseline));
  return `${field === '' ? 'it' : field} is now ${own}; before, ${other}`;
}

/** `all`: of one kind. Lines and values of fields are there or not, so a changed one is two differences. */
function effectOf(all: readonly Difference[]): string {
  const first = all[0] as Difference;
  const {source, subject, build, baseline} = first;
  const [added, removed] = (['build', 'baseline'] as const).map((side) => [
    ...new Set(
      all.filter((one) => one[side] !== undefined).map((one) => `"${cut(one.subject.split('\n').at(-1) ?? '')}"`),
    ),
  ]) as [string[], string[]];
  const now = build === undefined ? 'no longer' : 'now';
  switch (source) {
    case 'response':
      return changeOfValue(first);
    case 'exit':
      return `${first.place} ${now} ${isCrashMessage(subject) ? 'crashes' : 'exits'} with "${cut(subject)}"`;
    case 'output':
      return [
        added.length > 0 && `now prints ${someOf(added)}`,
        removed.length > 0 && `no longer prints ${someOf(removed)}`,
      ]
        .filter(Boolean)
        .join('; ');
    case 'stored':
      return `in ${subject} on ${first.place}, ${changeOfValue(first)}`;
    case 'log':
      return `the log ${now} has "${cut(subject)}"`;
    case 'log field': {
      const [message, field] = subject.split('\n');
      return `in the log's "${cut(message ?? '')}", ${field} is now ${someOf(added) || 'missing'}; before, ${someOf(removed) || 'missing'}`;
    }
    case 'log format':
      return `the times in the log are now ${build}; before, ${baseline}`;
    case 'metric name':
      return build !== undefined && baseline !== undefined
        ? `the metric ${subject} is now described as ${cut(shown(build))}`
        : `the metric ${subject} is ${build === undefined ? 'gone' : 'new'}`;
    case 'gauge':
      return `the gauge ${subject} is left changed by ${build ?? 0} after the cluster is emptied; before, by ${baseline ?? 0}`;
    case 'metric':
      return `the metric ${subject} now changes by ${build ?? 0}; before, by ${baseline ?? 0}`;
  }
}

/** `own`: the action that is the subject of the sentence. */
function contextOf({site, setup = [], server, actions, looks, failedCall}: Script, own: Difference['action']): string {
  const before = [...setup, ...actions].filter((action) => action !== own).map(({name}) => name);
  const [move] = own?.moves ?? [];
  const member = (move?.do === 'requests' ? move.member : undefined) ?? site.member;
  const role = member === 'm1' ? 'the leader' : member === 'm2' ? 'a follower' : member;
  const options = server?.options.map((option) => nameOfSetting([option])) ?? [];
  return [
    site.firstBinary !== undefined && `from the ${site.firstBinary}`,
    site.memberCount > 1 && `at ${role} of ${site.memberCount} members`,
    site.setting.length > 0 && `with ${someOf(site.setting.map((option) => nameOfSetting([option])))}`,
    options.length > 0 && `with ${someOf(options)} ${server?.channel}`,
    before.length > 0 && `after ${someOf([...before, ...(looks === 'restart' ? ['a power cut'] : [])])}`,
    failedCall !== undefined && `if ${failedCall.call} fails`,
  ]
    .filter(Boolean)
    .join(', ');
}

function subjectOf({source, place, action}: Difference): Pick<BehaviourChange, 'subject' | 'caller'> {
  const hasSubject = source === 'response' || source === 'output' || (action !== undefined && source !== 'exit');
  if (!hasSubject) return {subject: ''};
  const [call] = action === undefined ? [] : callsOf(action);
  const isPlain =
    action?.moves.every(
      (move) => move.do === 'requests' && (move.server ?? move.through ?? move.route) === undefined,
    ) === true;
  // Any other form keeps its own name, which has its fields and its caller.
  if (call !== undefined && isPlain && action?.fields?.length === 0 && call.rpc !== 'KV/Txn')
    return {subject: call.rpc.replace(/.*\//, ''), caller: action.caller};
  const stream = /^stream \d+ of .*\/(.*)/.exec(place)?.[1];
  return {subject: stream === undefined ? place.replace(/,$/, '') : (action?.name ?? `a stream of ${stream}`)};
}

/** `line`: the changed line that most likely causes it. */
export function changeOf({script, difference, differences}: Cause, line: string | undefined): BehaviourChange {
  // The counters of gRPC move with every response that differs.
  const telling = differences.filter(
    ({source}) => !['metric', 'gauge'].includes(source) || difference.source !== 'response',
  );
  const [first = '', ...others] = [...Map.groupBy(telling, ({kind}) => kind).values()].map((all, at) => {
    const {subject} = subjectOf(all[0] as Difference);
    const isNamed = at > 0 && subject !== '' && subject !== subjectOf(difference).subject;
    return `${isNamed ? `${subject}: ` : ''}${effectOf(all)}`;
  });
  return {
    kind: difference.kind,
    ...subjectOf(difference),
    effect: first,
    context: contextOf(script, difference.action),
    line,
    others: others.slice(0, OTHERS_MAX),
  };
}
