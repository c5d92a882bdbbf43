// cluster/binary/outside-members.ts: the code in etcd's binary that no member can reach.
// The machine code cannot show it: the same main function leads to the proxies, and the linker keeps every exported method
// of a type that is used. So this is a list, from the imports of etcd 3.7.5. The paths before 3.5 are in it too.

/** Only the commands `etcd grpc-proxy` and `etcd gateway` import these. etcd: etcdmain/grpc_proxy.go, etcdmain/gateway.go. */
const OF_PROXIES = [
  /\/etcdmain\/(?:grpc_proxy\w*|gateway|util)\.go$/,
  /\/proxy\/(?:grpcproxy|grpcproxy\/cache|tcpproxy)\/\w+\.go$/,
  /\/client\/?v3(?:@[^/]+)?\/(?:leasing|namespace|ordering|naming)\//,
];

/**
 * A member is a client only in its lock and election services, which use keys, leases and watches, and in discovery,
 * which can also log in. etcd: v3client.New, v3lock, v3election, v3discovery.
 */
const OF_CLIENTS = [
  /^(?:client|clientv3)\.\(\*(?:auth|authClient|cluster|maintenance|retry(?:Auth|Cluster|Maintenance)Client)\)\.(?!Authenticate\b)/,
  /^adapter\.\(?\*?(?:as2ac|cls2clc|mts2mtc|ss2sc\w+)\b/,
  /^concurrency\.(?:\(\*stm\w*\)|NewSTM|mkSTM|runSTM)/,
];

/** `file`: as the binary or a diff names it. `name`: of the function, with the last part of its package. */
export const isOutsideMembers = (file: string, name: string): boolean =>
  OF_PROXIES.some((pattern) => pattern.test(`/${file}`)) || OF_CLIENTS.some((pattern) => pattern.test(name));
