// explain/bug-report/ties.ts: which wrong result of a script is the failure of a finding. A build can differ from the model in
// more than one way, and a script that ends at another bug must not confirm this one.

import {isDeepStrictEqual} from 'node:util';
import {valuesNamed} from '../../base/nested-fields.ts';
import {serviceOf} from '../../base/rpcs.ts';
import {type CheckName, checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, rpcOf} from '../script/script.ts';
import {constantPartOf, crashSignOf} from './crash-sign.ts';
import {type Fact, pathText} from './facts.ts';
import {PROMISES} from './go-client-helpers.ts';
import {isRepeatedWrite} from './lost-response.ts';
import type {Result} from './play-script.ts';
import {isAboutSilence, isAboutWatches, showsRule, watchRuleOf} from './watch-complaints.ts';

/** `right`: all that correct members give. `expected`: what `got` lacks of that. */
export interface Difference {
  readonly action: Action;
  readonly right: Result;
  readonly expected: Result;
  readonly got: Result;
}

export type Tie = (difference: Difference) => boolean;

const factsIn = (result: Result): readonly Fact[] => (result.kind === 'ok' ? result.facts : []);
const linesIn = (result: Result): string[] => factsIn(result).flatMap(({value}) => [value].flat().map(String));
const errorIn = (result: Result): string => ('error' in result ? result.error : '');
const isOf = (action: Action, ...services: string[]): boolean => services.includes(serviceOf(rpcOf(action) ?? '/'));

export const factLike = (result: Result, fact: Fact): Fact | undefined =>
  factsIn(result).find((one) => pathText(one) === pathText(fact));

const hasHigherVersion = ({expected, got}: Difference): boolean =>
  factsIn(expected).some(
    (fact) => fact.path.at(-1) === 'version' && Number(factLike(got, fact)?.value) > Number(fact.value),
  );

/** The fields of that key in the response of a Range, wherever it is in the list. */
function pairIn(result: Result, key: string): unknown[] {
  const place = factsIn(result).find(({path, value}) => path[0] === 'kvs' && path[2] === 'key' && value === key);
  const own = factsIn(result).filter(({path}) => path[0] === 'kvs' && path.length > 2 && path[1] === place?.path[1]);
  return own.map(({path, value}) => [path[2], value]);
}

function pairDiffers({right, got}: Difference, key: string): boolean {
  const [due, pair] = [pairIn(right, key), pairIn(got, key)];
  return due.length === 0 ? pair.length > 0 : due.some((one) => !pair.some((other) => isDeepStrictEqual(one, other)));
}

/** A request of the run can be answered wrongly for a reason of its own, so it counts only if the finding names it. */
function hasWrongKeys({key, rpc}: Finding, difference: Difference): boolean {
  const {action, expected, got} = difference;
  if (!isOf(action, 'KV') || expected.kind !== 'ok' || got.kind !== 'ok') return false;
  if (action.isProbe === true) return key === undefined || pairDiffers(difference, key);
  if (rpc !== undefined) return rpcOf(action) === rpc;
  return key !== undefined && 'request' in action && valuesNamed(action.request, 'key').includes(key);
}

type Topic = (finding: Finding, difference: Difference) => boolean;

const inService =
  (...services: string[]): Topic =>
  (_, {action}) =>
    isOf(action, ...services);

/** One side has rejected the request with such an error. */
const withError =
  (words: RegExp): Topic =>
  (_, {expected, got}) =>
    words.test(errorIn(expected)) || words.test(errorIn(got));

const OF_AUTH = withError(/permission denied|auth|user name/);
const OF_ALARMS = withError(/space exceeded|corrupt cluster/);
const OF_REVISIONS = withError(/required revision/);

/** For the checks whose findings need not name a request: where a client sees what they are about. */
const TOPICS: Readonly<Partial<Record<CheckName, readonly Topic[]>>> = {
  linearizability: [hasWrongKeys],
  durability: [hasWrongKeys],
  'revision-monotonic': [hasWrongKeys],
  'revision-reuse': [hasWrongKeys],
  'client-packages': [hasWrongKeys],
  lease: [inService('Lease'), hasWrongKeys],
  lock: [inService('Lock', 'Election')],
  compaction: [OF_REVISIONS],
  permission: [OF_AUTH],
  login: [OF_AUTH],
  alarm: [OF_ALARMS],
  space: [OF_ALARMS],
  'learner-promotion': [inService('Cluster')],
  'membership-agreement': [inService('Cluster')],
  'membership-equality': [inService('Cluster')],
};

/** Most details name a field, as in `kvs.modRevision of KV`. A list without an order is one fact. */
function hasWrongField({detail = ''}: Finding, {expected}: Difference): boolean {
  const plain = (name: string | number): string => `${name}`.replaceAll('_', '').toLowerCase();
  const [, field] = /^(?:\w+\.)*?(\w+)(?:\.length)? of \w+$/.exec(detail) ?? [];
  const isField = ({path, value}: Fact): boolean =>
    Array.isArray(value) || path.map(plain).includes(plain(field ?? ''));
  return field === undefined || factsIn(expected).some(isField);
}

function tieToRequest(finding: Finding): Tie | undefined {
  const {check, rule, error, expectation} = finding;
  const rpc = rule === 'response-differs' ? expectation?.match(/^\w+\/\w+/)?.[0] : finding.rpc;
  const isOwn = ({action}: Difference): boolean => rpc === undefined || rpcOf(action) === rpc;
  if (rule === 'request-not-rejected')
    return (one) => isOwn(one) && one.expected.kind === 'rejected' && one.expected.error === error;
  if (rule === 'response-against-api')
    return (one) => isOwn(one) && one.got.kind === 'ok' && hasWrongField(finding, one);
  if (checkNamed(check).harm === 'outage')
    return (one) => isOwn(one) && (one.got.kind === 'unavailable' || (check !== 'hangs' && hasError(one, error)));
  const topics = rule === 'keys-differ' ? [hasWrongKeys] : TOPICS[check];
  if (error !== undefined && topics === undefined) return (one) => isOwn(one) && hasError(one, error);
  if (topics !== undefined)
    return (one) => (isOwn(one) && hasError(one, error)) || topics.some((topic) => topic(finding, one));
  return rpc === undefined ? undefined : isOwn;
}

/** A member gives up later than a script does, so its timeout is no response there. */
function hasError({got}: Difference, error: string | undefined): boolean {
  const own = errorIn(got);
  if (error === undefined || own === '') return false;
  return own.includes(error) || error.includes(own) || (got.kind === 'unavailable' && error.includes('timed out'));
}

/** Undefined: nothing tells the failure of this finding from another one. */
export function tieOf(finding: Finding): Tie | undefined {
  const {check, rule, error = ''} = finding;
  if (rule in PROMISES || rule === 'shutdown-hangs')
    return ({action, got}) => got.kind === 'broken' && (action.do === 'stop') === (rule === 'shutdown-hangs');
  if (checkNamed(check).harm === 'exit') {
    // The words about an unreadable store are not those of a member.
    const words = rule === 'store-unreadable' ? undefined : constantPartOf(error);
    return ({got}) => got.kind === 'exited' && got.error.includes(words ?? '');
  }
  if (isRepeatedWrite(finding)) return (one) => one.action.isProbe === true && hasHigherVersion(one);
  if (isAboutWatches(finding))
    return ({action, expected, got}) =>
      action.do === 'events' &&
      !(isAboutSilence(rule) && 'hasEnded' in got) &&
      showsRule(watchRuleOf(finding), linesIn(expected), linesIn(got));
  return tieToRequest(finding);
}

/** Is a script that ends with this result about the finding? On a real server, only its log tells one exit from another. */
export const isTied = (finding: Finding, got: Result): boolean =>
  tieOf(finding) !== undefined && (got.kind !== 'exited' || crashSignOf(finding) !== undefined);
