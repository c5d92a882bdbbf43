// history/findings/checks/processes.ts: the checks of what real processes do beside answering. A build can fail one of them
// in every run, so none ends its run.
import {checksWith} from './check.ts';

const ofProcess = checksWith({
  topic: 'other',
  needs: 'functions',
  harm: 'outage',
  group: 'recovery',
  shows: [],
  isBroad: true,
  independent: 'violation',
});

export const PROCESS_CHECKS = {
  leaks: ofProcess(
    'A process *leaks*',
    'a process releases the resources of clients that have disconnected',
    'the fixes of etcd #18739 and #22452',
  ),
  hangs: ofProcess(
    'A call or a shutdown *hangs*',
    'in a healthy cluster, each call ends or advances, and a member that is told to stop exits',
    'etcd documentation, "Failure modes"; the fix of etcd #19041',
  ),
  limits: ofProcess(
    'A member *has no limit* for a connection',
    'one connection cannot take the memory of a member, or keep a request incomplete for ever',
    'the help of --max-request-bytes; the fixes of etcd #22128 and #22132',
  ),
  'background-tasks': ofProcess(
    'A *background task* runs too early or too late',
    'a healthy member revokes leases, compacts, notifies watchers, takes snapshots and purges files when that is due',
    'etcd documentation, "Maintenance" and "Lease API"; the help of each flag',
  ),
  'damaged-files': ofProcess(
    'A member *starts on corrupt files*',
    'a member refuses to start if a part of its log or its database is missing or has a wrong checksum',
    'etcd documentation, "etcd persistent storage files"',
    {harm: 'hidden'},
  ),
  agreement: ofProcess(
    'Answers *disagree* or come late',
    "requests that mean the same get the same answer, a revoked permission ends, and etcd's timeouts bound its waits",
    'rpc.proto; Protocol Buffers, "Encoding"; etcd documentation, "Role-based access control" and "Failure modes"',
    {harm: 'wrong-answer', group: 'api'},
  ),
  tools: ofProcess(
    'A *tool* fails',
    'etcdctl and etcdutl do what their help says, leave nothing half done, and no secret is logged',
    'the help of each command; the fixes of etcd #22522 and #22542',
    {harm: 'wrong-answer'},
  ),
  'recovered-panic': ofProcess(
    'A process *panicked* and recovered',
    'no request makes the code of etcd panic',
    'Effective Go, "Panic"',
    {harm: 'hidden', group: 'exits'},
  ),
  'api-documentation': ofProcess(
    'A response *contradicts the documentation* of the API',
    'codes and fields mean what the API and its client say',
    'rpc.proto and kv.proto; retry.go of clientv3',
    {harm: 'wrong-answer', group: 'api'},
  ),
};
