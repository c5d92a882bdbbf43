// cli/upgrade/upgrade-cost.ts: `etcdsim upgrade --rehearse --cost`: what the same load costs real members before and after.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {loadOnCopies} from '../../commands/upgrade/check-on-copies.ts';
import {type Binaries, releasesWithoutBinary} from '../../commands/upgrade/check-on-real.ts';
import {LOAD, type LoadResult, loadAfter} from '../../deployment/rehearsal/load.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {usualIn} from '../../deployment/steps/setting.ts';
import {grouped} from '../../reports/format.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {parseCount} from '../options/values.ts';

const REQUESTS = {usual: 50_000, min: 1_000, max: 100_000_000};

/** The number of requests; undefined: no cost is wanted. Throws InputError. */
export function requestCountOf(
  given: {readonly cost?: string | boolean; readonly rehearse?: boolean},
  now: string,
): number | undefined {
  const {cost} = given;
  if (cost === undefined) return undefined;
  if (given.rehearse !== true) throw new InputError('--cost measures real servers; add --rehearse and --real-time');
  if (process.platform !== 'linux') throw new InputError('--cost reads /proc, so it needs Linux; run without it');
  if (isV2Only(now)) throw new InputError(`--cost uses the v3 API, which ${now} lacks; run without it`);
  return typeof cost === 'string' ? parseCount(cost, '--cost', REQUESTS.min, REQUESTS.max) : REQUESTS.usual;
}

export interface MeasuredCost {
  readonly requestCount: number;
  /** Before and after. */
  readonly sides: readonly LoadResult[];
}

export async function measureCost(answer: UpgradeAnswer, etcd: Binaries, requestCount: number): Promise<MeasuredCost> {
  const {upgrade, allowed, recommended = upgrade.route} = answer;
  const whole = stagesFrom(recommended, upgrade.now);
  const sides: LoadResult[] = [];
  for (const route of [whole.slice(0, 1).map(({release}) => ({release})), whole]) {
    const release = route.at(-1)?.release ?? '';
    const missing = releasesWithoutBinary(route, etcd);
    console.error(`real servers: the load on ${release} …`);
    const {data} = upgrade;
    if (missing.length > 0) sides.push({release, failure: `add --real-time ${missing[0]}=PATH`});
    else if (data !== undefined) sides.push(await loadOnCopies({...upgrade, route}, data, etcd, requestCount));
    else
      sides.push(
        await loadAfter(
          {...upgrade, route, setting: usualIn({...allowed, use: ['plain'], past: ['fresh']})},
          requestCount,
          {etcd},
        ),
      );
  }
  return {requestCount, sides};
}

function spread(values: readonly number[], unit: string): string {
  const sorted = values.map(Math.round).sort((a, b) => a - b);
  const [least = 0, median = 0, most = 0] = [sorted[0], sorted[sorted.length >> 1], sorted.at(-1)];
  return `${grouped(median)} ${unit}${values.length === 1 ? '' : ` (${grouped(least)} to ${grouped(most)})`}`;
}

function sideText(side: LoadResult): string {
  if ('failure' in side) return `not measured: ${printable(side.failure)}`;
  const megabytes = side.peakBytes.map((bytes) => bytes / 1e6);
  return `peak memory ${spread(megabytes, 'MB')}, CPU time per request ${spread(side.cpuUsPerRequest, 'µs')}`;
}

export const costLines = ({requestCount, sides}: MeasuredCost): string[] => [
  `The same load on real servers: ${grouped(requestCount)} puts and reads of ${grouped(LOAD.valueBytes)} bytes, ${LOAD.inFlight} at a time.`,
  ...sides.map((side) => `  ${side.release}: ${sideText(side)}`),
  `Memory is the median and range of the members. CPU time is that of all members, as the median and range of ${LOAD.roundCount} rounds.`,
];
