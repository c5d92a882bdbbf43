// commands/diagnose/provoke.ts: runs one provocation on real binaries on the virtual clock, and returns what they log.
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {EtcdError} from '../../library/run/etcd-error.ts';
import {type Context, runCase} from '../../library/run/simulate.ts';
import {minorsBetween} from '../../server-core/release/released.ts';
import {MistakenDeployment} from './mistaken-deployment.ts';
import type {Provocation, Stage} from './trouble.ts';

/** Paths by release. */
export type Binaries = ReadonlyMap<string, string>;

/** A member that does not exit has tried to reach its peers many times by then. */
const START_TIME = '2s';
/** A few of them fill a page of the database. */
const VALUE = 'value'.padEnd(500, '.');

/** Texts by member. `client` has the errors that clients have received. Throws InputError, and Error if the run does not get to its end. */
export async function provoke(
  provocation: Provocation,
  release: string,
  binaries: Binaries,
): Promise<Map<string, string>> {
  const {members = 1, flags = {}, hasPeerTls = false, beginsOlder = false, run} = provocation;
  const deployment = new MistakenDeployment(hasPeerTls);
  let logs: Map<string, string> | undefined;
  const older = (): string => olderThan(release, binaries);
  const options = {
    members,
    flags,
    release: beginsOlder ? older() : release,
    binary: [...binaries.values()],
    deployment,
    endsBroken: 'on purpose',
  };
  const {failure} = await runCase(options, async (context) => {
    await run(stageOf(context, deployment, {release, older}));
    logs = new Map(deployment.logs);
    // Nothing is judged, so nothing has to recover.
    for (const name of context.cluster.named) await context.cluster.member(name).kill();
  });
  if (logs === undefined) throw new Error(`the run on ${release} has ended early: ${String(failure)}`);
  return logs;
}

function olderThan(release: string, binaries: Binaries): string {
  const older = [...binaries.keys()].find((one) => minorsBetween(one, release) === 1);
  if (older === undefined)
    throw new InputError(`this needs the minor release before ${release} too; add a --binary for it`);
  return older;
}

function stageOf(
  {cluster}: Context,
  deployment: MistakenDeployment,
  releases: Pick<Stage, 'release' | 'older'>,
): Stage {
  const client = cluster.client();
  let writeCount = 0;
  return {
    cluster,
    client,
    first: cluster.members[0],
    last: must(cluster.members.at(-1), 'a cluster has a member'),
    ...releases,
    restart: async (member, mistake = {}, options = {}) => {
      if (member.isRunning) await member.stop();
      deployment.mistakes.set(member.name, mistake);
      await member.start({...options, wait: false});
      await member.exited(undefined, {within: START_TIME}).catch(() => undefined);
    },
    refused: async (call) => {
      try {
        await call;
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        deployment.printed('client', `${error.message}\n`);
      }
    },
    write: async (count) => {
      for (let i = 0; i < count; i++) await cluster.eventually(() => client.put(`k${writeCount++}`, VALUE));
    },
  };
}
