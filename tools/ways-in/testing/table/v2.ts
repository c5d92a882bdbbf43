// tools/ways-in/testing/table/v2.ts: the rows for the v2 API.
import type {V2_RULES} from '../../../../history/findings/rules/v2.ts';
import {v2Answer} from '../changes.ts';
import {type Script, sleep, v2} from '../script.ts';
import {type Row, rowsOf} from './row.ts';

const CREATE_AGAIN = v2('PUT', '/k', {value: 'again', prevExist: 'false'});
const SWAP = v2('PUT', '/k', {value: 'swapped', prevValue: 'other'});
const AS_DIRECTORY = v2('PUT', '/absent', {dir: 'true', prevExist: 'true'});
const [READ, QUORUM_READ] = [v2('GET', '/k'), v2('GET', '/k', {quorum: 'true'})];

/** The indexes of the two writes. The member uses the earlier ones for its own keys. */
const [FIRST, SECOND] = [4, 5];
const WATCH = v2('GET', '/k', {wait: 'true', waitIndex: String(FIRST)});
const LATER_WATCH = v2('GET', '/k', {wait: 'true', waitIndex: String(SECOND)});

/** The pauses keep the order if two clients share the steps. */
const V2: Script = {
  name: 'the v2 API',
  release: '3.5.16',
  flags: {'enable-v2': 'true'},
  steps: [
    ...[v2('PUT', '/k', {value: 'first'}), v2('PUT', '/k', {value: 'second'}), CREATE_AGAIN, SWAP, sleep(300)],
    ...[READ, QUORUM_READ, WATCH, LATER_WATCH, sleep(300), AS_DIRECTORY],
  ],
};

const node = (value: string, modifiedIndex: number) => ({key: '/k', value, modifiedIndex});
const [first, second] = [node('first', FIRST), node('second', SECOND)];
const replacing = (action: string) => ({action, node: node('new', SECOND + 1), prevNode: second});

const row = rowsOf(V2);
const ONLY_GET = {'listed requests': 'the only HTTP request that a plan can list is GET'};
const ofWrite = rowsOf(V2, {except: ONLY_GET});
const PLAIN_KEYS = 'a request with `dir` can change other keys, so the record lists it as left out (`v2-directories`)';
const ofDirectory = rowsOf(V2, {
  except: {...ONLY_GET, cases: PLAIN_KEYS, 'served clients': PLAIN_KEYS, 'Go programs': PLAIN_KEYS},
});

export const V2_ROWS: Readonly<Record<keyof typeof V2_RULES, Row>> = {
  'v2-index-of-two-changes': row(v2Answer(READ, 200, SECOND, {action: 'get', node: node('other', SECOND)})),
  'v2-key-created-twice': ofWrite(v2Answer(CREATE_AGAIN, 200, SECOND + 1, replacing('create'))),
  'v2-key-updated-as-directory': ofDirectory(v2Answer(AS_DIRECTORY, 200, SECOND + 1, replacing('update'))),
  'v2-condition-ignored': ofWrite(v2Answer(SWAP, 200, SECOND + 1, replacing('compareAndSwap'))),
  'v2-key-missing': row(v2Answer(READ, 404, SECOND, {errorCode: 100})),
  'v2-old-value': row(v2Answer(READ, 200, SECOND, {action: 'get', node: first})),
  'v2-out-of-order': row(v2Answer(QUORUM_READ, 200, FIRST, {action: 'get', node: first})),
  'v2-events-not-kept': row(v2Answer(WATCH, 400, SECOND, {errorCode: 401})),
  'v2-event-too-old': row(v2Answer(LATER_WATCH, 200, SECOND, {action: 'set', node: first})),
  'v2-event-omitted': row(v2Answer(WATCH, 200, SECOND, {action: 'set', node: second, prevNode: first})),
};
