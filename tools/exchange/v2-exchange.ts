// tools/exchange/v2-exchange.ts: the exchange of data directories through the v2 API, the only one of 2.0 to 2.3. A cluster of one kind writes
// keys and is killed; no write is in progress then. Guarantee: equal means that every member of both kinds serves what the first cluster served.
import {valuesNamed} from '../../base/nested-fields.ts';
import {Random} from '../../base/random.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import {firstMismatch} from '../../commands/fidelity/compare/comparison-rules.ts';
import {ClusterStopped, type ComparedCluster, startCompared} from '../../commands/fidelity/wire/compared-cluster.ts';
import {memberNames, simulatedLike, withRealCluster} from '../../commands/fidelity/wire/fresh-clusters.ts';
import {readDataDirs, writeDataDirs} from './data-dirs.ts';
import {type ExchangeDifference, type ExchangeOptions, type ExchangeResult, killAll} from './exchange.ts';

const WRITE_COUNT = 100;
/** Keys are in a snapshot and in the log after it. */
const FLAGS = {'snapshot-count': '40'};
/** Seconds; longer than the years between the simulated clock and the real one. */
const TTL = 1_000_000_000;
const FORMS = ['', '', `&ttl=${TTL}`, '&prevExist=false', '&prevExist=true'];
/** All keys, the members, and an event of the history. */
const PAGES = [
  '/v2/keys/?quorum=true&recursive=true&sorted=true',
  '/v2/members',
  '/v2/keys/?wait=true&recursive=true&waitIndex=20',
];
const LOOK_MS = 5;
const RESPONSE_MS_MAX = 30_000;

/** Runs the exchange of a seed: with one member if it is odd, and with three otherwise. */
export function exchangeV2Seed({etcd, direction, seed}: Omit<ExchangeOptions, 'tamper'>): Promise<ExchangeResult> {
  const {release} = etcd;
  const members = memberNames(seed % 2 === 0 ? 3 : 1);
  const start = (port: ClusterPort) =>
    startCompared(port, {name: port.engine.program === 'model' ? 'simulated' : 'real', members, release, flags: FLAGS});
  const servedOn = (port: ClusterPort): Promise<Plain> =>
    start(port)
      .then(readAll)
      .catch((error: unknown) => (error instanceof ClusterStopped ? error.message : Promise.reject(error)));
  return withRealCluster(etcd, async (real) => {
    const first = direction === 'real -> simulated' ? real : simulatedLike(real, members, seed);
    const cluster = await start(first);
    const ok = await writeKeys(cluster, Random.fromSeed(seed));
    const before = await readAll(cluster);
    await killAll(first, members);
    const dataDirs = readDataDirs(first.files, members);
    const simulated = simulatedLike(real, members, seed + 1);
    writeDataDirs(real.files, dataDirs);
    writeDataDirs(simulated.files, dataDirs);
    const keys = valuesNamed(before[0], 'value').length;
    return {
      seed,
      release,
      direction,
      memberCount: members.length,
      crashes: [],
      calls: {ok, refused: WRITE_COUNT - ok, inFlight: 0, inFlightAnswered: 0},
      acknowledgedRevision: 0,
      served: {
        keys,
        revisions: 0,
        leases: 0,
        users: 0,
        members: members.length,
        authEnabled: false,
        alarms: 0,
        learners: 0,
        revision: 0,
        compactRevision: 0,
      },
      tailsDiffer: false,
      difference: differenceOf(before, await servedOn(real), await servedOn(simulated)),
    };
  });
}

function differenceOf(before: Plain, real: Plain, simulated: Plain): ExchangeDifference | undefined {
  const between = firstMismatch(real, simulated);
  if (between !== undefined) return {field: between.path, real: between.left ?? null, simulated: between.right ?? null};
  const lost = firstMismatch(before, real);
  return lost && {field: `${lost.path} is as before`, real: lost.right ?? null, simulated: lost.right ?? null};
}

/** Returns the number of successful writes. */
async function writeKeys(cluster: ComparedCluster, random: Random): Promise<number> {
  let count = 0;
  for (let i = 0; i < WRITE_COUNT; i++) {
    const method = ['POST', 'DELETE'][random.below(6)] ?? 'PUT';
    const key = method === 'POST' ? 'queue' : `d${random.below(3)}/k${random.below(6)}`;
    const form =
      method === 'DELETE' ? '' : `?value=${encodeURIComponent(`<ü${i}>`)}${FORMS[random.below(FORMS.length)]}`;
    const body = await send(cluster, random.below(cluster.members.length), method, `/v2/keys/${key}${form}`);
    if (body.includes('"action"')) count++;
  }
  return count;
}

/** The pages of each member. `ttl` depends on the clock; `expiration` is compared. */
async function readAll(cluster: ComparedCluster): Promise<Plain[]> {
  const pages: Plain[] = [];
  for (const member of cluster.members.keys())
    for (const page of PAGES)
      pages.push(
        JSON.parse(await send(cluster, member, 'GET', page), (name, value) => (name === 'ttl' ? undefined : value)),
      );
  return pages;
}

/** The body of the response. A request is repeated after an error of the server, such as a missing leader. Throws ClusterStopped. */
async function send(cluster: ComparedCluster, member: number, method: string, target: string): Promise<string> {
  for (const endMs = cluster.nowMs() + RESPONSE_MS_MAX; cluster.nowMs() < endMs;) {
    const sent = cluster.openHttp(member, {method, target, headers: {}, body: ''});
    do await cluster.sleep(LOOK_MS);
    while (sent?.ended.ready() === false && cluster.nowMs() < endMs);
    if (sent?.ended.ready() === true && (sent.head?.status ?? 500) < 500) return sent.body;
  }
  throw new ClusterStopped(cluster.name, `no response to ${method} ${target}`);
}
