// cluster/operator/alarms.ts: the operator raises, awaits and disarms alarms.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import type {AlarmMember, AlarmResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {alarmRequest} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {untilMet} from '../control/members/expectations.ts';
import {command, listMembers, rejection} from '../protocol/etcdctl/commands.ts';
import type {WriteOptions} from './operator-writes.ts';

const ALARM = '/etcdserverpb.Maintenance/Alarm';

/** NOSPACE, with the request that the member itself proposes when its database is full. */
export const raiseAlarm = (
  env: Env,
  member: string,
  {endpoints, recorder, limitUs}: WriteOptions,
): Fiber<StepFailure | undefined> =>
  untilMet(
    env,
    function* (): Fiber<StepFailure | undefined> {
      const listed = yield* listMembers(env, endpoints, recorder.root);
      if ('kind' in listed) return listed;
      const memberId = listed.find(({name}) => name === member)?.id;
      if (memberId === undefined) return {kind: 'added-member-unlisted'};
      const request = alarmRequest.make({action: 'activate', memberId, alarm: 'nospace'});
      const answer = yield* command(env, endpoints, ALARM, request, undefined, recorder.root);
      return answer.kind === 'ok' ? undefined : rejection(answer);
    },
    limitUs,
  );

/** Lists the alarms and looks at them, until `look` finds nothing missing. */
const withAlarms = (
  env: Env,
  {endpoints, recorder, limitUs}: WriteOptions,
  look: (raised: readonly AlarmMember[]) => Fiber<StepFailure | undefined>,
): Fiber<StepFailure | undefined> =>
  untilMet(
    env,
    function* () {
      const answer = yield* command<AlarmResponse>(
        env,
        endpoints,
        ALARM,
        alarmRequest.make(),
        undefined,
        recorder.root,
      );
      return answer.kind === 'ok' ? yield* look(answer.response.alarms) : rejection(answer);
    },
    limitUs,
  );

/** Waits until the members have found that their data differs. */
export const waitForCorruptAlarm = (env: Env, calls: WriteOptions): Fiber<StepFailure | undefined> =>
  withAlarms(env, calls, function* (raised) {
    return raised.some(({alarm}) => alarm === 'corrupt') ? undefined : {kind: 'no-corrupt-alarm'};
  });

/** `etcdctl alarm disarm`: all of them. */
export const disarmAlarms = (env: Env, calls: WriteOptions): Fiber<StepFailure | undefined> =>
  withAlarms(env, calls, function* (raised) {
    for (const {memberId, alarm} of raised) {
      const request = alarmRequest.make({action: 'deactivate', memberId, alarm});
      const answer = yield* command(env, calls.endpoints, ALARM, request, undefined, calls.recorder.root);
      if (answer.kind === 'error') return rejection(answer);
    }
    return undefined;
  });
