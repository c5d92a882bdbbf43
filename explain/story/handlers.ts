// explain/story/handlers.ts: for a failure without a stack, the function of the binary in which etcd handles the request.
// The bug is there or in what it calls. The file and the line come from the binary's own table of functions.
import {InputError} from '../../base/input-error.ts';
import {ownFunctionsOf, tablesOf} from '../../cluster/engines/binary/etcd-functions.ts';
import {CLIENT_HANDLERS, GATEWAY_HANDLER, HANDLERS} from '../../history/etcd-symbols.ts';
import {packageOf} from '../../history/findings/component.ts';
import {plainFunctionName} from '../../history/findings/crash-site.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {StoryFrame} from '../../reports/story/story.ts';
import {shownFrames} from './go-stack.ts';
import type {Seen} from './seen.ts';

/** Where the Go client calls an RPC by another name. */
const CLIENT_METHODS: Readonly<Record<string, string>> = {
  Range: 'Get',
  RangeStream: 'GetStream',
  DeleteRange: 'Delete',
  LeaseGrant: 'Grant',
  LeaseRevoke: 'Revoke',
  LeaseKeepAlive: 'KeepAlive',
  LeaseTimeToLive: 'TimeToLive',
};

/** The Go packages that serve an RPC for this component, the best first, and the name of the method there. */
function candidatesFor(finding: Finding, rpc: string): {readonly prefixes: readonly string[]; readonly method: string} {
  const method = rpc.replace(/^.*\//, '');
  if (finding.program === 'grpc-proxy') return {prefixes: ['grpcproxy.'], method};
  if (finding.program !== 'clientv3')
    return {prefixes: ['etcdserver.EtcdServer.', 'v3rpc.', 'v3lock.', 'v3election.'], method};
  const own = packageOf(finding);
  const ofPackage = own === undefined ? [] : [`${own}.${own}KV.`, `${own}.`];
  return {prefixes: [...ofPackage, 'client.', 'clientv3.'], method: CLIENT_METHODS[method] ?? method};
}

/** The most exact first. Each gets the name of a function without Go's punctuation. */
function matchers(finding: Finding, rpc: string | undefined, isOfGateway: boolean): ((name: string) => boolean)[] {
  if (isOfGateway) return [(name) => name === GATEWAY_HANDLER];
  const inClient = finding.program === 'clientv3' ? CLIENT_HANDLERS[finding.rule] : undefined;
  const exact = [finding.detail, inClient, HANDLERS[finding.rule], HANDLERS[finding.check]].filter(Boolean);
  const {prefixes = [], method = ''} = rpc === undefined ? {} : candidatesFor(finding, rpc);
  return [
    ...exact.map((wanted) => (name: string) => name === wanted),
    ...prefixes.map((prefix) => (name: string) => name.startsWith(prefix) && name.endsWith(`.${method}`)),
  ];
}

/** Undefined: the members are no binaries, their file is not at hand, or it has no such function. */
export function handlerOf(
  {record, finding}: Seen,
  rpc: string | undefined,
  isOfGateway: boolean,
): StoryFrame | undefined {
  const builds = Object.entries(buildsIn(record.overrides ?? []) ?? {});
  const [, build] = builds.findLast(([release]) => record.releases.includes(release)) ?? [];
  try {
    const functions = (build === undefined ? [] : tablesOf(build)).flatMap((table) =>
      ownFunctionsOf(table)
        .filter(({name}) => !/\.(?:func|gowrap|deferwrap)\d/.test(name))
        .map(({name, address}) => ({table, address, name: plainFunctionName(name)})),
    );
    const frames = matchers(finding, rpc, isOfGateway)
      .flatMap((matches) => functions.filter(({name}) => matches(name)))
      .flatMap(({table, address}) => table.framesAt(address).slice(-1));
    // Go generates a wrapper for each embedded method, which has no source.
    return shownFrames(
      frames.filter(({file}) => file.endsWith('.go')),
      [],
    )[0];
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
