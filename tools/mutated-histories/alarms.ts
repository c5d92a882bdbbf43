// tools/mutated-histories/alarms.ts: a client sees the alarm NOSPACE, and another one writes.
import type {Answered, Mutation, Subject, WritableRecord} from './mutation.ts';
import {answeredIn, changeOne, illegal, isWrite, legal} from './mutation.ts';

type Call = NonNullable<WritableRecord['calls']>[number];

const RAISED = [{memberId: '0000000000000001', alarm: 'nospace'}];

const call = (action: 'get' | 'deactivate', callUs: number, returnUs: number): Call => ({
  client: 99,
  method: 'Maintenance/Alarm',
  request: {action},
  callUs,
  returnUs,
  outcome: {kind: 'ok', response: {alarms: RAISED}},
});

/** Adds calls around a write that needs space. */
const around =
  (callsAt: (write: Answered) => readonly Call[]) =>
  ({record, random, ...subject}: Subject): boolean =>
    changeOne(random, answeredIn({record, random, ...subject}), (write) => {
      const {request, callUs} = write.operation;
      if (request.kind !== 'put' || !isWrite(write) || callUs < 2) return false;
      record.calls = [...(record.calls ?? []), ...callsAt(write)];
      return true;
    });

export const ALARM_MUTATIONS: readonly Mutation[] = [
  illegal(
    'alarm: a put is accepted without space',
    around(({operation: {callUs}}) => [call('get', callUs - 2, callUs - 1)]),
  ),
  legal(
    'alarm: a put is accepted while the alarm is disarmed',
    around(({operation: {callUs}, returnUs}) => [
      call('get', callUs - 2, callUs - 1),
      call('deactivate', callUs, returnUs + 1),
    ]),
  ),
];
