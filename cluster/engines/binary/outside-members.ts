// cluster/engines/binary/outside-members.ts: the code of etcd that belongs to its proxies and its Go client, by its files.
// The machine code cannot show it: the same main function leads to the proxies, and the linker keeps every exported method
// of a type that is used. So this is a list, from the imports of etcd 3.7.5. The paths before 3.5 are in it too.
import type {ClientPackage, IntermediaryChoice} from '../../../history/through.ts';

const CLIENT = '/client/?v3(?:@[^/]+)?/';

const inPackage = (name: ClientPackage, path = `${CLIENT}${name}/`): [RegExp, IntermediaryChoice] => [
  new RegExp(path),
  {program: 'clientv3', package: name},
];

/** No member executes these. etcd: etcdmain/grpc_proxy.go, etcdmain/gateway.go. */
const OUTSIDE: readonly (readonly [RegExp, IntermediaryChoice])[] = [
  [/\/etcdmain\/(?:grpc_proxy\w*|util)\.go$|\/proxy\/grpcproxy(?:\/cache)?\/\w+\.go$/, {program: 'grpc-proxy'}],
  [/\/etcdmain\/gateway\.go$|\/proxy\/tcpproxy\/\w+\.go$/, {program: 'gateway'}],
  ...(['leasing', 'namespace', 'ordering', 'naming', 'kubernetes'] as const).map((name) => inPackage(name)),
  inPackage('stm', String.raw`${CLIENT}concurrency/stm\.go$`),
  inPackage('cache', '^/cache/|/etcd/cache/'),
];

/** `file`: as a binary or a diff names it. */
export const isOutsideMembers = (file: string): boolean => OUTSIDE.some(([pattern]) => pattern.test(`/${file}`));

/** What executes most of the file. Undefined: the members. They use little of the client, for locks, elections and discovery. */
export function intermediaryWith(file: string): IntermediaryChoice | undefined {
  const [, found] = OUTSIDE.find(([pattern]) => pattern.test(`/${file}`)) ?? [];
  return found ?? (new RegExp(CLIENT).test(`/${file}`) ? {program: 'clientv3'} : undefined);
}
