// library/run/client-options.ts: the options of `cluster.client()`, as the model of clientv3 takes them.
import {InputError} from '../../base/input-error.ts';
import type {Engine} from '../../history/engine.ts';
import type {ClientOptions} from '../api/cluster.ts';
import type {Duration} from '../api/duration.ts';
import {releaseInCase} from '../file/release-range.ts';
import type {ConnectionOptions} from './connection.ts';
import {toUs} from './duration.ts';
import {NeedsSimulation} from './errors.ts';
import {checkNames} from './names.ts';
import {toByteString} from './text.ts';

const REQUEST_TIMEOUT: Duration = '20s';

/** The option that sets each of the model's. */
const NAMES: Readonly<Record<keyof ConnectionOptions, keyof ClientOptions>> = {
  endpoints: 'members',
  requestTimeoutUs: 'timeout',
  release: 'release',
  user: 'name',
  token: 'token',
  dialTimeoutUs: 'dialTimeout',
  keepAlive: 'keepAlive',
  autoSyncIntervalUs: 'autoSyncInterval',
};

export const CLIENT_OPTIONS: readonly string[] = [...Object.values(NAMES), 'password', 'requireLeader'];

/** Throws InputError, and NeedsSimulation. */
export function connectionOf(options: ClientOptions, endpoints: readonly string[], engine: Engine): ConnectionOptions {
  checkNames(options, CLIENT_OPTIONS, 'client');
  const {name, password = '', token, timeout = REQUEST_TIMEOUT, release} = options;
  const {dialTimeout, keepAlive, autoSyncInterval} = options;
  // In real time, the member list has URLs that are not those of the relays.
  if (engine.clock === 'real' && autoSyncInterval !== undefined)
    throw new NeedsSimulation('client: autoSyncInterval needs the simulation');
  return {
    endpoints,
    requestTimeoutUs: toUs(timeout, 'timeout'),
    ...(release === undefined ? {} : {release: releaseInCase(release, engine)}),
    ...(token === undefined ? {} : {token}),
    ...(name === undefined ? {} : {user: {name: toByteString(name), password: toByteString(password)}}),
    ...(dialTimeout === undefined ? {} : {dialTimeoutUs: positiveUs(dialTimeout, 'dialTimeout')}),
    ...(autoSyncInterval === undefined ? {} : {autoSyncIntervalUs: positiveUs(autoSyncInterval, 'autoSyncInterval')}),
    ...(keepAlive === undefined ? {} : {keepAlive: pingsOf(keepAlive)}),
  };
}

function pingsOf(given: NonNullable<ClientOptions['keepAlive']>): NonNullable<ConnectionOptions['keepAlive']> {
  checkNames(given, ['time', 'timeout', 'permitWithoutStream'], 'client: keepAlive');
  const {time, timeout, permitWithoutStream = false} = given;
  return {
    timeUs: positiveUs(time, 'keepAlive: time'),
    timeoutUs: positiveUs(timeout, 'keepAlive: timeout'),
    permitWithoutStream,
  };
}

function positiveUs(time: Duration, name: string): number {
  const us = toUs(time, `client: ${name}`);
  if (us <= 0) throw new InputError(`client: ${name}: use a time above 0, or omit the option`);
  return us;
}
