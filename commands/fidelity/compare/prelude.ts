// commands/fidelity/compare/prelude.ts: brings both clusters to the same initial state: cluster version set, m0 leads, ids known.
import {rootAgain} from '../../../cluster/protocol/generator/auth.ts';
import {
  bindAnswer,
  type Fields,
  fieldsOf,
  metadataOf,
  NEEDS_TOKEN,
  nameId,
  textOf,
} from '../../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';
import {ClusterStopped, type ComparedCluster} from '../wire/compared-cluster.ts';
import {bothSides, type Run, type Side} from './run.ts';

const WAIT_MS_MAX = 30_000;
const POLL_MS = 10;
/** etcd: the default of --election-timeout. */
const ELECTION_MS = 1_000;

/** Waits in the cluster's own time until the condition holds. Throws ClusterStopped if it never does; `seen` says why. */
async function until(
  world: ComparedCluster,
  what: string,
  holds: () => Promise<boolean>,
  seen: () => string = () => '',
): Promise<void> {
  for (let waitedMs = 0; !(await holds()); waitedMs += POLL_MS) {
    if (waitedMs >= WAIT_MS_MAX) {
      const reason = `${what} not reached within ${WAIT_MS_MAX / 1000} s${seen()}`;
      throw new ClusterStopped(world.name, reason);
    }
    await world.sleep(POLL_MS);
  }
}

/** The response, or the error. */
async function ask(
  run: Run,
  {world, bindings}: Side,
  member: number,
  rpcName: string,
  request: Plain,
): Promise<Fields | string> {
  const rpc = run.codec.rpc(rpcName);
  const metadata = metadataOf('auto', bindings, run.shared);
  const reply = await world.call(member, rpc.path, run.codec.encode(rpc, request), metadata);
  if (reply.kind === 'ok') return fieldsOf(run.codec.decode(rpc, reply.response)) ?? {};
  return reply.kind === 'error' ? reply.message : 'no response';
}

/**
 * The status of a member, or the error. A restarted member has lost its simple tokens: root then gets a new one there. It may be invalid on the
 * others: 3.4 and 3.5 write another index into the same token.
 */
async function status(run: Run, side: Side, member: number): Promise<Fields | string> {
  const answer = await ask(run, side, member, 'Maintenance/Status', {});
  if (typeof answer !== 'string' || !NEEDS_TOKEN.test(answer)) return answer;
  const {request} = rootAgain(member);
  const token = await ask(run, side, member, 'Auth/Authenticate', request);
  if (typeof token === 'string') return answer;
  bindAnswer({kind: 'token', slot: 'root'}, token, side.bindings);
  return ask(run, side, member, 'Maintenance/Status', {});
}

const indexes = ({world}: Side): number[] => world.members.map((_, index) => index);

/** The leader that a member reports: its id in decimal, '0' if it has none, or the error. */
const leaderIn = (answer: Fields | string): string => (typeof answer === 'string' ? answer : textOf(answer['leader']));

const statuses = (run: Run, side: Side): Promise<(Fields | string)[]> =>
  Promise.all(indexes(side).map((member) => status(run, side, member)));

/** A new leader restarts every lease with its full TTL and one election timeout. etcd: lessor.Promote. */
export function noteElection({bindings: {renewedMs}}: Side, atMs: number): void {
  for (const lease of renewedMs.keys()) renewedMs.set(lease, atMs + ELECTION_MS);
}

/** Waits until all members report the same leader. Returns the errors of each cluster in the meantime. */
export async function untilOneLeader(run: Run): Promise<[string[], string[]]> {
  return bothSides(run, async (side) => {
    const errors = new Set<string>();
    const agrees = async (): Promise<boolean> => {
      const answers = await statuses(run, side);
      const seen = answers.map(leaderIn);
      for (const text of seen) if (!IS_ID.test(text)) errors.add(text);
      const [leader = ''] = seen;
      if (leader === '0' || !IS_ID.test(leader) || seen.some((other) => other !== leader)) return false;
      // The same member can be elected again, so only the term shows an election. Status has that of the last applied entry.
      const [term = '', ...others] = answers.map((answer) => textOf(fieldsOf(answer)?.['raftTerm']));
      if (others.some((other) => other !== term)) return false;
      if (term !== side.bindings.term) noteElection(side, side.world.nowMs());
      side.bindings.term = term;
      return true;
    };
    const problem = (): string =>
      errors.size === 0 ? '' : `: Maintenance/Status returns '${[...errors].join("', '")}'`;
    await until(side.world, 'one leader', agrees, problem);
    return [...errors].sort();
  });
}

const IS_ID = /^\d+$/;

/**
 * Makes the initial state of both clusters equal. `idsDiffer`: the clusters have different URLs and therefore different
 * ids (real against real).
 */
export async function prelude(run: Run, idsDiffer: boolean): Promise<void> {
  await bothSides(run, (side) => untilVersions(side));
  await untilOneLeader(run);
  await bothSides(run, (side) => learnIds(run, side, idsDiffer));
  await untilSettled(run);
}

/** Waits until all members serve with their final versions, and m0 leads. */
export async function untilSettled(run: Run): Promise<void> {
  // First, because leases count from the election, and versions can take seconds.
  const terms = new Map(run.sides.map((side) => [side, side.bindings.term]));
  await untilOneLeader(run);
  await bothSides(run, async (side) => {
    const {bindings, world} = side;
    // If m0 was elected at some time during a restart, it is elected once more, at a known time.
    if (bindings.term !== terms.get(side) && bindings.renewedMs.size > 0 && world.members.length > 1)
      await ask(run, side, 0, 'Maintenance/MoveLeader', {targetID: bindings.memberIds[1] ?? ''});
    await leadFirst(run, side);
  });
  await untilOneLeader(run);
  await bothSides(run, (side) => untilVersions(side));
  await untilOneLeader(run);
  await bothSides(run, async (side) => {
    await until(side.world, 'the storage version', () => hasStorageVersion(run, side));
    for (const member of indexes(side)) await ask(run, side, member, 'KV/Range', {key: 'catch-up'});
  });
}

/** The cluster version is the minor of the oldest member. */
async function untilVersions({world}: Side): Promise<void> {
  await until(world, 'the cluster version', async () => {
    const pages = await Promise.all(world.members.map((_, member) => world.http(member, 'client', '/version')));
    const versions = pages.map(({body}) => VERSIONS.exec(body)?.slice(1) ?? []);
    const oldest = Math.min(...versions.map(([server]) => Number(server)));
    return versions.every(([, cluster]) => Number(cluster) === oldest);
  });
}

/** The minors in a response to GET /version. */
const VERSIONS = /"etcdserver":"3\.(\d+)\.[^"]*","etcdcluster":"3\.(\d+)\.0"/;

/** etcd: monitorStorageVersion. It follows the cluster version, at some time within four seconds; since 3.6. */
async function hasStorageVersion(run: Run, side: Side): Promise<boolean> {
  const answers = await statuses(run, side);
  const pages = await Promise.all(indexes(side).map((member) => side.world.http(member, 'client', '/version')));
  return answers.every((answer, member) => {
    const [, server, cluster] = VERSIONS.exec(pages[member]?.body ?? '') ?? [];
    const storage = typeof answer === 'string' ? undefined : answer['storageVersion'];
    return Number(server) < STORAGE_VERSION_SINCE || storage === `3.${cluster}.0`;
  });
}

const STORAGE_VERSION_SINCE = 6;

async function learnIds(run: Run, side: Side, idsDiffer: boolean): Promise<void> {
  const {bindings, world} = side;
  let members: readonly Plain[] = [];
  await until(world, 'the names of all members', async () => {
    const answer = await ask(run, side, 0, 'Cluster/MemberList', {});
    if (typeof answer === 'string') return false;
    members = Array.isArray(answer['members']) ? answer['members'] : [];
    const clusterId = textOf(fieldsOf(answer['header'])?.['cluster_id']);
    if (idsDiffer && clusterId !== '') nameId(bindings, clusterId, '<cluster>');
    return (
      members.length === world.members.length && members.every((member) => textOf(fieldsOf(member)?.['name']) !== '')
    );
  });
  for (const [index, {name, peerUrl, clientUrl}] of world.members.entries()) {
    const found = members.find((member) => fieldsOf(member)?.['name'] === name);
    const id = textOf(fieldsOf(found)?.['ID']);
    bindings.memberIds[index] = id;
    if (!idsDiffer) continue;
    nameId(bindings, id, `<member ${name}>`);
    for (const [url, what] of [
      [peerUrl, 'peer'],
      [clientUrl, 'client'],
    ] as const) {
      bindings.drawn.set(url, `<${what} URL of ${name}>`);
      bindings.drawn.set(new URL(url).host, `<${what} address of ${name}>`);
    }
  }
}

/** All references to members in a plan are relative to the initial leader. */
async function leadFirst(run: Run, side: Side): Promise<void> {
  const target = side.bindings.memberIds[0] ?? '';
  let last = '';
  const leads = async (): Promise<boolean> => {
    const seen = (await statuses(run, side)).map(leaderIn);
    if (seen.every((leader) => leader === target)) return true;
    last = `: members report the leaders ${seen.join(', ')}`;
    const leader = side.bindings.memberIds.indexOf(seen[0] ?? '');
    if (leader <= 0) return false;
    const moved = await ask(run, side, leader, 'Maintenance/MoveLeader', {targetID: target});
    if (typeof moved === 'string') last += `; MoveLeader returns '${moved}'`;
    return false;
  };
  await until(side.world, 'm0 leading', leads, () => last);
}

/**
 * Notes a grant that the leader will execute, whatever the response is. A leader that has lost the lease in a restart (#12535) grants it again,
 * while the member that responds rejects the request.
 */
export async function noteGrantOnLeader(run: Run, id: string): Promise<void> {
  await bothSides(run, async (side) => {
    const answer = await ask(run, side, 0, 'Lease/LeaseTimeToLive', {ID: id});
    if (Number(fieldsOf(answer)?.['TTL']) < 0) side.bindings.renewedMs.set(id, side.world.nowMs());
  });
}
