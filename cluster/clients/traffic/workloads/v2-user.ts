// cluster/clients/traffic/workloads/v2-user.ts: clients of the v2 API: they write, compare, delete and read a few shared keys, and follow them with one long
// poll after the other, each from the index after the last event. Every call is in the record; checkers/v2 judges it.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {after} from '../../../../base/env/fiber.ts';
import type {Random} from '../../../../base/random.ts';
import type {V2Reply} from '../../../../server-core/client/v2-client.ts';
import {V2Client} from '../../../../server-core/client/v2-client.ts';
import {memberAt} from '../../../evidence/translate.ts';
import type {Workplace} from '../workload.ts';

const PAUSE_US_MAX = 150_000;
const KEY_COUNT = 3;
const DIRECTORY = '/sim';
/** A long poll without an event is cancelled and started again. */
const POLL_US = 3_000_000;
/** One write in this number has a time to live, of some seconds. */
const TTL_ONE_IN = 6;
/** One client in this number sends its updates as those of a directory, which a key must reject. */
const MISTAKEN_ONE_IN = 4;

/** What a client has seen last of a key: for its conditions. */
interface Seen {
  readonly value?: string;
  readonly modifiedIndex?: number;
}

interface V2Call {
  readonly method: string;
  readonly key: string;
  readonly form: Readonly<Record<string, string>>;
}

export function* v2User(env: Env, place: Workplace): Fiber<void> {
  const {index, pause, random, beside, isOver} = place;
  const connect = (): V2Client => {
    const client = new V2Client(env, {endpoints: endpointsOf(place), requestTimeoutUs: place.traffic.requestTimeoutUs});
    client.start();
    return client;
  };
  const client = connect();
  beside('follow keys', follow(env, place, connect()));
  const seen = new Map<string, Seen>();
  const isMistaken = random.stream('mistakes').below(MISTAKEN_ONE_IN) === 0 && place.maySend('keys-as-directories');
  for (let number = 0; yield* pause(random.below(PAUSE_US_MAX)); number++) {
    if (isOver()) break;
    const key = `${DIRECTORY}/k${random.below(KEY_COUNT)}`;
    const call = drawCall(random, key, `${index}.${number}`, seen.get(key) ?? {});
    const form = isMistaken && call.form['prevExist'] === 'true' ? {prevExist: 'true', dir: 'true'} : call.form;
    const node = nodeOf(yield* sendV2(place, client, {...call, form}));
    if (node !== undefined) seen.set(key, node);
  }
  client.close();
}

const endpointsOf = ({v2Proxy, client}: Workplace): readonly string[] =>
  v2Proxy === undefined ? client.endpoints : [v2Proxy];

function drawCall(random: Random, key: string, value: string, {value: old, modifiedIndex}: Seen): V2Call {
  const ttl = random.below(TTL_ONE_IN) === 0 ? {ttl: String(random.between(1, 4))} : {};
  const put = (more: Readonly<Record<string, string>>): V2Call => ({
    method: 'PUT',
    key,
    form: {value, ...ttl, ...more},
  });
  switch (random.below(8)) {
    case 0:
      return put({prevExist: 'false'});
    case 1:
      return put({prevExist: 'true'});
    case 2:
      return old === undefined ? put({}) : put({prevValue: old});
    case 3:
      return modifiedIndex === undefined ? put({}) : put({prevIndex: String(modifiedIndex)});
    case 4:
      return {method: 'DELETE', key, form: {}};
    case 5:
      return {method: 'GET', key, form: {}};
    case 6:
      return {method: 'GET', key, form: {quorum: 'true'}};
    default:
      return put({});
  }
}

/** Long polls, like those of fleet or confd: each continues after the last event. */
function* follow(env: Env, place: Workplace, client: V2Client): Fiber<void> {
  const {pause, isOver} = place;
  let waitIndex = 0;
  while (!isOver()) {
    const form = {wait: 'true', recursive: 'true', ...(waitIndex === 0 ? {} : {waitIndex: String(waitIndex)})};
    const reply = yield* sendV2(place, client, {method: 'GET', key: DIRECTORY, form}, after(env.clock, POLL_US));
    const event = nodeOf(reply)?.modifiedIndex;
    if (event !== undefined) waitIndex = event + 1;
    // Events of that time were removed, so the client starts with the current ones.
    else if (reply.kind === 'ok' && reply.status !== 200) waitIndex = 0;
    if (event === undefined && !(yield* pause(PAUSE_US_MAX))) break;
  }
  client.close();
}

export function* sendV2(
  place: Workplace,
  client: V2Client,
  {method, key, form}: V2Call,
  end?: Parameters<V2Client['send']>[1],
): Fiber<V2Reply> {
  client.setEndpoints(endpointsOf(place));
  const logged = place.client.log(`V2/${method}`, {key, ...form});
  const values = Object.entries(form).map(([name, value]) => `${name}=${value}`);
  const query = method === 'PUT' || values.length === 0 ? '' : `?${values.join('&')}`;
  const request = {
    method,
    target: `/v2/keys${key}${query}`,
    headers: method === 'PUT' ? {'content-type': 'application/x-www-form-urlencoded'} : {},
    body: method === 'PUT' ? values.join('&') : '',
  };
  const reply = yield* client.send(request, end);
  if (reply.kind === 'error') logged(reply);
  else {
    const {status, headers, body, endpoint} = reply;
    const index = Number(headers['x-etcd-index'] ?? 0);
    logged({kind: 'ok', response: {status, index, ...bodyOf(body)}, member: memberAt(endpoint)});
  }
  return reply;
}

type Body = Readonly<Record<string, unknown>>;

const bodyOf = (text: string): Body => (text.startsWith('{') ? (JSON.parse(text) as Body) : {});

/** The node in a response; undefined for errors. */
function nodeOf(reply: V2Reply): Seen | undefined {
  if (reply.kind === 'error') return undefined;
  return (bodyOf(reply.body) as {readonly node?: Seen}).node;
}
