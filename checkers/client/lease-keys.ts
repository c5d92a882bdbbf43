// checkers/client/lease-keys.ts: TimeToLive gives the application the keys that it has asked for.
import {describeBytes} from '../../base/byte-string.ts';
import type {DriverEventOf} from '../../history/driver-events.ts';
import {finding} from '../../history/findings/finding.ts';
import type {ClientPromise} from './promise.ts';

const textOf = ({asked, keys = []}: DriverEventOf<'lease-keys'>['member']): string =>
  `${asked ? 'asked' : 'did not ask'} for its keys and got [${keys
    .toSorted()
    .map((key) => describeBytes(key))
    .join(', ')}]`;

export const LEASE_KEYS: ClientPromise = {
  take(event, now) {
    if (event.event !== 'lease-keys') return undefined;
    const [application, client] = [textOf(event.application), textOf(event.member)];
    return application === client
      ? undefined
      : finding('lease-keys-wrong', {...now, lease: event.lease, application, client});
  },
};
