// explain/bug-report/member-flags.ts: what a real member is started with, apart from its name and its addresses.

import {tlsFlagsOf} from '../../cluster/clients/tls/tls-flags.ts';
import {flagsOfBinary} from '../../cluster/engines/binary/binary-flags.ts';
import {argumentsOf, flagsOfStart, TUNING_FLAGS} from '../../cluster/engines/binary/real-flags.ts';
import type {StartSpec} from '../../cluster/port.ts';
import {splitEnvironment} from '../../cluster/setup/environment.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {type Action, MOVED, nameInPeerUrl, PROXY, variablesUsedBy} from '../script/script.ts';

export interface MemberFlags {
  /** Such as `--snapshot-count=5`. */
  readonly args: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
}

const NOWHERE = {name: '', peerUrl: '', listenPeerUrl: '', clientUrl: '', dataDir: ''};

export function memberFlags(spec: StartSpec, engine: VirtualEngine): MemberFlags {
  const {release} = spec;
  const usual = flagsOfStart({...NOWHERE, spec: {...spec, flags: {}}});
  // The framework waits for a line of the level info.
  const own = Object.entries(flagsOfStart({...NOWHERE, spec})).filter(
    ([name, text]) => usual[name] !== text && name !== 'log-level',
  );
  const build = engine.program === 'binary' ? engine.binaries[release] : undefined;
  const flags =
    build === undefined
      ? Object.fromEntries(own.filter(([name]) => hasFlagNamed(release, name)))
      : flagsOfBinary(Object.fromEntries(own), release, build, TUNING_FLAGS);
  return {args: argumentsOf(flags), variables: splitEnvironment(spec.flags).variables};
}

/** The line with the flags that the field `tls` has given the members, if it has applied. */
export function tlsLines({leftOut = []}: RunRecord, plan: Plan | undefined): string[] {
  if (plan?.tls === undefined || leftOut.some(({name}) => name === 'tls')) return [];
  return [`TLS: ${argumentsOf(tlsFlagsOf(plan.tls, plan.cluster.release, {})).join(' ')}`];
}

/** The members of --initial-cluster, each with the name of its peer URL. */
export const initialClusterOf = ({initialCluster}: StartSpec): {readonly name: string; readonly at: string}[] =>
  initialCluster.map(({name, peerUrl}) => ({name, at: nameInPeerUrl(peerUrl) ?? name}));

/** Each needs its own ports, also if no member ever runs there. */
export function machinesOf(actions: readonly Action[]): string[] {
  const starts = actions.flatMap((action) => (action.do === 'start' ? action.starts : []));
  const started = starts.flatMap(({member, spec}) => [member, ...initialClusterOf(spec).map(({name}) => name)]);
  const asked = actions.flatMap((action) => ('member' in action && action.member !== PROXY ? [action.member] : []));
  const meant = actions.flatMap((action) => ('meant' in action ? (action.meant ?? []) : []));
  const named = actions.flatMap(variablesUsedBy).flatMap(({$, name}) => ($ === 'url' ? [name.replace(MOVED, '')] : []));
  const cut = actions.flatMap((action) => (action.do === 'cut' ? action.links.flat() : []));
  return [...new Set([...started, ...cut, ...asked, ...meant, ...named])].sort();
}

/** The program that a member runs: `etcd` for the newest release of the script, and `etcd-3.5.16` for another. */
export function programsOf(actions: readonly Action[]): ReadonlyMap<string, string> {
  const starts = actions.flatMap((action) => (action.do === 'start' ? action.starts : []));
  const releases = [...new Set(starts.map(({spec}) => spec.release))];
  const newestFirst = releases.toSorted((a, b) => b.localeCompare(a, 'en', {numeric: true}));
  return new Map(
    newestFirst.map((release, at) => [release, at === 0 ? 'etcd' : `etcd-${release.replaceAll(/[^\w.-]/g, '-')}`]),
  );
}
