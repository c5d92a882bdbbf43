// scenarios/plan/binary-flags.ts: the flags of a plan whose members are binaries, which may have more or fewer than the model.
import {flagsOfBinary, takesFlag} from '../../cluster/engines/binary/binary-flags.ts';
import {splitEnvironment} from '../../cluster/setup/environment.ts';
import {joinFlags, splitUnsimulated} from '../../cluster/setup/unsimulated-flags.ts';
import type {Build} from '../../history/overrides.ts';
import {memberReleaseProblem} from '../../server-core/release/released.ts';
import {flagsInScope} from '../../server-core/server/qualify-flags.ts';
import {type Plan, releasesOf} from './plan-schema.ts';

type Builds = Readonly<Record<string, Build>>;
type Flags = Plan['cluster']['flags'];

/** Moves the flags that the model does not know to `binaryFlags`. `plan` is not checked yet, so it can be anything. */
export function withBinaryFlags(plan: unknown): unknown {
  const {cluster} = Object(plan) as {readonly cluster?: unknown};
  const {release, flags, binaryFlags} = Object(cluster) as Readonly<Record<string, unknown>>;
  if (typeof release !== 'string' || memberReleaseProblem(release) !== undefined || !isFlags(flags)) return plan;
  const {simulated, others} = splitUnsimulated(release, flags);
  if (Object.keys(others).length === 0) return plan;
  const moved = {flags: simulated, binaryFlags: {...Object(binaryFlags), ...others}};
  return {...Object(plan), cluster: {...Object(cluster), ...moved}};
}

/** A cloud-config is turned into flags when the plan is read. */
const isFlags = (value: unknown): value is Flags =>
  typeof value === 'object' &&
  value !== null &&
  !('cloud-config' in value) &&
  Object.values(value).every((text) => typeof text === 'string');

const commandLineOf = (release: string, flags: Flags): Flags =>
  Object.fromEntries(
    [...flagsInScope(release, splitEnvironment(flags).commandLine)].map(([name, {text}]) => [name, text]),
  );

/** The plan without the random flags that one of its binaries lacks. `needed`: the flags that must stay. */
export function withoutLackedFlags(plan: Plan, needed: Flags, builds: Builds | undefined): Plan {
  if (builds === undefined) return plan;
  const isTaken = (key: string, text: string): boolean =>
    releasesOf(plan).every((release) => {
      const build = builds[release];
      const own = Object.entries(commandLineOf(release, {[key]: text}));
      return build === undefined || own.every(([name]) => takesFlag(name, text, release, build));
    });
  const kept = (given: Flags): Flags =>
    Object.fromEntries(Object.entries(given).filter(([key, text]) => key in needed || isTaken(key, text)));
  const {flags, binaryFlags} = plan.cluster;
  return {
    ...plan,
    cluster: {...plan.cluster, flags: kept(flags), ...(binaryFlags && {binaryFlags: kept(binaryFlags)})},
  };
}

/** Throws SetupProblem if a binary of the plan lacks one of its flags. */
export function requireFlags(plan: Plan, builds: Builds): void {
  const flags = joinFlags(plan.cluster.flags, plan.cluster.binaryFlags);
  for (const release of releasesOf(plan)) {
    const build = builds[release];
    if (build !== undefined) flagsOfBinary(commandLineOf(release, flags), release, build);
  }
}
