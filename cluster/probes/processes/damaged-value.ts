// cluster/probes/processes/damaged-value.ts: members that are set to compare their hashes must notice a damaged value. The cluster
// does not recover from that by itself, so it comes last. Source: etcd documentation, "Data corruption".
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {ServerConfigInput} from '../../../server-core/server/config.ts';
import {listIn} from '../../clients/requests/known-values.ts';
import {flipBit} from '../../operator/damaged-data.ts';
import {fieldsOf, textOf} from '../../protocol/generator/bindings.ts';
import {PERIOD_US_MAX} from './background-tasks.ts';
import {type Use, unfinishedAmong} from './use.ts';

const TASK = 'the alarm for a damaged value';
export const VALUE = 'a value that is damaged later';
const LOOK_US = 500_000;

export type HashCheck = 'periodic' | 'of compactions';

/** Undefined: none comes soon. The check at a start would keep the damaged member from starting. */
export function hashCheckOf(settings: Partial<ServerConfigInput>): HashCheck | undefined {
  const {initialCorruptCheck, corruptCheckMs = 0, compactHashCheck, compactHashCheckMs = 0} = settings;
  const comesSoon = (ms: number): boolean => ms > 0 && ms * 1_000 <= PERIOD_US_MAX;
  if (initialCorruptCheck === true) return undefined;
  if (comesSoon(corruptCheckMs)) return 'periodic';
  return compactHashCheck === true && comesSoon(compactHashCheckMs) ? 'of compactions' : undefined;
}

/** Before the shutdown of the member. False: the cluster takes no write. */
export function* storeValue(use: Use): Fiber<boolean> {
  return (yield* use.ask('KV/Put', {key: use.key, value: VALUE})) !== undefined;
}

/** Each compaction makes a hash, unless the one before it was interrupted. */
function* compact(use: Use): Fiber<void> {
  const written = yield* use.ask('KV/Put', {key: `${use.key}/next`});
  const revision = fieldsOf(written?.['header'])?.['revision'];
  if (revision !== undefined) yield* use.ask('KV/Compact', {revision, physical: true});
}

/** Also ends if the question is rejected. */
function* awaitAlarm(use: Use, check: HashCheck): Fiber<void> {
  for (;;) {
    if (check === 'of compactions') yield* compact(use);
    yield* sleepUs(use.site.env.clock, LOOK_US);
    const response = yield* use.ask('Maintenance/Alarm', {action: 'GET'});
    if (response === undefined || listIn(response, 'alarms').length > 0) return;
  }
}

/** A snapshot from the leader replaces the database. */
function* isStillDamaged({site, member, key}: Use): Fiber<boolean> {
  const read = {op: 'call', rpc: 'KV/Range', request: {key, serializable: true}} as const;
  const [pair] = listIn((yield* site.requester.ask(read, member))?.(), 'kvs');
  return pair !== undefined && textOf(pair['value']) !== VALUE;
}

/** After the shutdown of the member. Undefined: it could not be tried. */
export function* unnoticedDamage(use: Use, check: HashCheck): Fiber<Finding[] | undefined> {
  const {site, member} = use;
  const {env, port, members} = site;
  if (flipBit(port, member, VALUE) !== undefined) return undefined;
  members.letRun(members.named(member));
  const [waiting] = yield* unfinishedAmong(site, [{fiber: env.spawn(TASK, awaitAlarm(use, check))}]);
  if (waiting === undefined) return [];
  waiting.fiber.cancel();
  if (!(yield* isStillDamaged(use))) return undefined;
  return [finding('task-not-done', {member, task: TASK, waitedUs: site.waits.patienceUs})];
}
