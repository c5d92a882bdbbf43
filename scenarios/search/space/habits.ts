// scenarios/search/space/habits.ts: what any client can do with any request. A run has a few of these habits, and shows them in many of its
// requests, because an option that is in one request of twenty rarely meets a second one, or a fault.

import type {Random} from '../../../base/random.ts';
import {isWrite} from '../../../cluster/clients/requests/request-contents.ts';
import {type ApiCall, isApiCall, type PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {type Fields, fieldsOf} from '../../../cluster/protocol/generator/bindings.ts';
import type {Caller} from '../../../cluster/protocol/generator/call-sequence.ts';
import {type Plain, sharedCodec} from '../../../cluster/protocol/generator/codec.ts';
import {anyScale, oneIn} from './odds.ts';

export interface Clients {
  readonly hasUsers: boolean;
  /** All releases of the run have RangeStream. */
  readonly streamsRanges: boolean;
}

type Change = (call: ApiCall) => ApiCall;

interface Habit {
  /** Of the runs. */
  readonly percent: number;
  /** In such a run, one request in so many has it. */
  readonly oneIn: number;
  readonly draw: (random: Random, clients: Clients) => Change;
}

/** Changes the message that has the options. */
const inRequest =
  (change: (request: Fields, type: string) => Fields): Change =>
  (call) => {
    const {rpc, request = {}} = call;
    const created = fieldsOf(request['create_request']);
    if (created !== undefined) return {...call, request: {create_request: change(created, 'WatchCreateRequest')}};
    return {...call, request: change(request, sharedCodec().rpc(rpc).requestType)};
  };

function fewLeases(random: Random): Change {
  const count = random.between(1, 2);
  const inFields = (fields: Fields): Fields =>
    fields['$'] === 'lease'
      ? {...fields, slot: Number(fields['slot']) % count}
      : Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, inValue(value)]));
  const inValue = (value: Plain): Plain => {
    const fields = fieldsOf(value);
    return fields !== undefined ? inFields(fields) : Array.isArray(value) ? value.map(inValue) : value;
  };
  return (call) => ({
    ...call,
    request: inFields(call.request ?? {}),
    ...(call.op === 'call' &&
      call.bind?.kind === 'lease' && {bind: {kind: 'lease', slot: Number(call.bind.slot) % count}}),
  });
}

/** The schema names the switches of each message. Those that ignore a field would make etcd reject most requests. */
function favouriteOptions(random: Random): Change {
  const isFavourite = (name: string): boolean => !name.startsWith('ignore') && oneIn(random.stream(name), 3);
  return inRequest((request, type) => {
    const names = [...sharedCodec().fieldsOf(type)].filter(([name, {kind}]) => kind === 'bool' && isFavourite(name));
    return {...request, ...Object.fromEntries(names.map(([name]) => [name, true]))};
  });
}

const IN_TXN: Readonly<Record<string, string>> = {
  'KV/Put': 'request_put',
  'KV/Range': 'request_range',
  'KV/DeleteRange': 'request_delete_range',
  'KV/Txn': 'request_txn',
};

/** Random transactions have several operations, so one of them mostly decides before the options of another matter. */
const inTxn: Change = (call) => {
  const field = IN_TXN[call.rpc];
  return field === undefined ? call : {...call, rpc: 'KV/Txn', request: {success: [{[field]: call.request ?? {}}]}};
};

/** The services that users without the role root can use. */
const FOR_USERS = /^(KV|Watch|Lease)\//;
const STRANGERS: readonly Caller[] = ['dave', 'dave', 'nobody', 'stale', 'forged', 'nameless'];

function otherCallers(random: Random, {hasUsers}: Clients): Change {
  const callers: Caller[] = ['alice', 'alice', 'bob', random.pick(STRANGERS)];
  return (call) =>
    hasUsers && (FOR_USERS.test(call.rpc) || oneIn(random, 3)) ? {...call, as: random.pick(callers)} : call;
}

/** The outcome of a cancelled write is unknown, and many of those make the history hard to check, so mostly reads are cancelled. */
export const impatient =
  (random: Random): Change =>
  (call) => {
    return call.op === 'call' && (!isWrite(call) || oneIn(random, 8))
      ? {...call, timeoutUs: anyScale(random, 200, 51_200)}
      : call;
  };

/** In the order in which they change a request. */
const HABITS: Readonly<Record<string, Habit>> = {
  'long values': {
    percent: 10,
    oneIn: 2,
    draw: (random) =>
      inRequest((request) =>
        'value' in request
          ? {...request, value: reference({$: 'repeat', text: 'l', count: anyScale(random, 500, 16_000)})}
          : request,
      ),
  },
  'open ranges': {
    percent: 20,
    oneIn: 3,
    draw: () =>
      inRequest((request, type) =>
        sharedCodec().fieldsOf(type).has('range_end') ? {...request, range_end: '\0'} : request,
      ),
  },
  'few leases': {percent: 80, oneIn: 1, draw: fewLeases},
  'favourite options': {percent: 60, oneIn: 2, draw: favouriteOptions},
  transactions: {percent: 35, oneIn: 2, draw: () => inTxn},
  'nested transactions': {percent: 30, oneIn: 3, draw: () => inTxn},
  'streamed ranges': {
    percent: 30,
    oneIn: 2,
    draw:
      (_, {streamsRanges}) =>
      (call) =>
        streamsRanges && call.rpc === 'KV/Range' ? {...call, rpc: 'KV/RangeStream'} : call,
  },
  'other callers': {percent: 100, oneIn: 2, draw: otherCallers},
  'leader required': {percent: 15, oneIn: 2, draw: () => (call) => ({...call, requireLeader: true})},
  cancellations: {
    percent: 25,
    oneIn: 3,
    draw: impatient,
  },
};

export function drawHabits(clients: Clients, random: Random): (call: PlannedCall) => PlannedCall {
  const habits = Object.values(HABITS)
    .filter(({percent}) => random.below(100) < percent)
    .map((habit) => ({odds: habit.oneIn, change: habit.draw(random, clients)}));
  return (call) =>
    isApiCall(call)
      ? habits.reduce((changed, {odds, change}) => (oneIn(random, odds) ? change(changed) : changed), call)
      : call;
}
