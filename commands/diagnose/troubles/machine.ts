// commands/diagnose/troubles/machine.ts: what the machine and its supervisor do to a member. No run provokes these.
import {copyFirst} from '../../../base/copy-first.ts';
import {START_PHRASES} from '../../../deployment/examination/logs/events.ts';
import {killedStartCount, type Process} from '../../../deployment/examination/logs/story.ts';
import type {Advice, Occurrence, Troubles} from '../trouble.ts';

/** Fewer stops soon after a start are an operator at work. */
const LOOP_MIN = 3;
/** What etcd was doing when a call of the file system failed. */
const OPENING = ['failed to open database', 'cannot open database at', 'open wal error', 'create wal error'];

const isStopped = (process: Process | undefined): boolean => process?.end?.how === 'signal';

const PROBES = ['failed liveness probe', 'failed startup probe'];
const SUPERVISORS = ['pod sandbox changed', 'start operation timed out'];
const UNIT_TIMEOUT = "failed with result 'timeout'";
const STATIC_POD = '/etc/kubernetes/pki/etcd';

/** The log of a pod has only one process, so there a single early stop can be part of a loop. */
function adviceOnStop({situation: {stories, phrases}}: Occurrence): Advice {
  const loops = stories.some(({stoppedSoonCount}) => stoppedSoonCount >= (phrases.has(STATIC_POD) ? 1 : LOOP_MIN));
  if (loops || [...PROBES, ...SUPERVISORS, UNIT_TIMEOUT].some((one) => phrases.has(one))) return {};
  return {
    check:
      'If you have stopped it yourself, this is not the cause of your trouble. Otherwise `kubectl describe pod` or the journal name the sender.',
    remedy:
      'After your own stop, add the logs of the other members, or give copies of the data directories to `etcdsim recover`, which also finds what leaves no line. Otherwise diagnose the journal, or the logs of several starts.',
  };
}

export const MACHINE_TROUBLES = {
  'stopped-from-outside': {
    title: 'Something outside has stopped etcd with a signal; etcd itself has not failed',
    check:
      'Find the sender in `kubectl describe pod` or the journal: a failed liveness or startup probe, "Pod sandbox changed", a timeout of systemd, or an operator. If other pods of a new node restart too, the kubelet and the container runtime use different cgroup drivers.',
    remedy:
      'Give both the same cgroup driver: for containerd, set SystemdCgroup = true and restart it. If a probe fails, correct its URL and certificate, or give it more time. With Type=notify, systemd waits for a quorum, so start the members together. The data needs no repair.',
    // etcd: pkg/osutil. kubernetes/kubernetes#117293.
    reported: {
      other: ['received signal; shutting down', 'signal, shutting down', ...SUPERVISORS, [UNIT_TIMEOUT, 'etcd']],
      weak: PROBES,
      context: [STATIC_POD],
    },
    advise: adviceOnStop,
    weigh: (stories) => {
      const loops = stories.some(({stoppedSoonCount}) => stoppedSoonCount >= LOOP_MIN);
      const stopped = stories.filter(({processes}) => processes.some(isStopped));
      // An ordinary restart.
      const isOver = stopped.length > 0 && !stopped.some(({processes}) => isStopped(processes.at(-1)));
      // A single stop is often the operator's answer to the trouble, so any other cause comes first.
      return loops ? 2.5 : isOver ? 0 : 0.9;
    },
  },
  'killed-while-starting': {
    title: 'etcd is killed again and again before it is ready, often by a probe or a timeout that ends a slow start',
    check:
      'Compare the time between the starts with the startup and liveness probes, or with TimeoutStartSec of systemd. `kubectl describe pod` and the journal name the killer, also if it is a lack of memory. The last line of each start shows whether etcd was loading its data or waiting for a quorum.',
    remedy:
      'Let one start finish: add a startup probe or raise its failureThreshold, set TimeoutStartSec=0, or raise the limit of memory. A large database can take minutes to load, and less after a compaction and a defragmentation. These lines show no damage to the data.',
    reported: {other: START_PHRASES},
    // Below every symptom, because those can tell why the start does not finish.
    weigh: (stories) => (stories.some((story) => killedStartCount(story) >= LOOP_MIN) ? 0.45 : 0),
  },
  'out-of-memory': {
    title: 'etcd has run out of memory, or was killed',
    check:
      '`dmesg` or OOMKilled in `kubectl describe pod` confirm it. etcd needs memory for its database, for large ranges, and for the entries since its last raft snapshot.',
    remedy:
      'Raise the limit of memory. Then lower --snapshot-count, compact, and let clients read in pages. A 32-bit system cannot map a large database.',
    // Linux names no program in the line about the limit of a cgroup v1: etcd-io/etcd#8780.
    reported: {
      decisive: [
        ['killed process', '(etcd)', '(k3s', '(rke2'],
        'runtime: out of memory',
        'fatal error: out of memory',
        'cannot allocate memory',
        'reason: oomkilled',
        ['out of memory: kill', 'etcd', 'k3s', 'rke2'],
      ],
      other: ['killed as a result of limit of', ['code=killed, status=9', 'etcd', 'k3s', 'rke2']],
    },
    leadsTo: ['leader-change', 'no-quorum', 'slow-disk', 'no-answer', 'killed-while-starting'],
  },
  'file-limit': {
    title: 'etcd has reached its limit of open files',
    check: 'Compare /proc/PID/limits with the entries of /proc/PID/fd. `ss -tn` shows a client that leaks connections.',
    remedy: 'Raise the limit, with systemd by LimitNOFILE=65536, and let clients reuse their connections.',
    // etcd: etcdserver/metrics.go.
    reported: {decisive: ['too many open files'], other: ['of file descriptors are used', 'file descriptor limit']},
    leadsTo: ['no-quorum', 'data-directory', 'no-answer'],
  },
  'locked-database': {
    title: 'Another process holds the lock of the database or of the log',
    check:
      '`fuser -v DIR/member/snap/db` names it: a second etcd, an old container or a backup tool. On NFS, the lock of a dead client can remain. A very large database that is still loading gives the same warning.',
    remedy:
      'Stop that process, and give each member a directory of its own on a local disk. The files are intact; leave them as they are.',
    // etcd: etcdserver/backend.go, fileutil. etcd-io/etcd#18122, #12419.
    reported: {
      decisive: ['db file is flocked by another process', 'and holds the file lock', 'file already locked'],
      until: ['opened backend db', 'restarting member', 'restarting local member'],
    },
    leadsTo: ['damaged-wal', 'stopped-from-outside', 'no-answer'],
  },
  'unfit-file-system': {
    title: 'The file system of the data directory lacks locks or memory maps',
    check:
      '`findmnt -T DIR` shows NFS, SMB, FUSE or a folder that is shared with a virtual machine. The error comes from the file system, not from the data.',
    remedy:
      'Stop the member, copy its directory to a local disk or a block volume, and point --data-dir there. On NFS, a working lock service is the least that it needs.',
    // openshift/origin#1662, milvus-io/milvus#33026, etcd-io/etcd#5923, #5537.
    reported: {
      decisive: [
        'no locks available',
        'stale file handle',
        'stale nfs file handle',
        ...OPENING.map(
          (phrase) =>
            [
              phrase,
              'errno 524',
              'invalid argument',
              'not supported',
              'no such device',
              'bad file descriptor',
            ] as const,
        ),
      ],
    },
    leadsTo: ['damaged-wal'],
  },
  'unusable-unit': {
    title: 'systemd cannot start the program of the unit',
    check: 'CHDIR means WorkingDirectory=, EXEC the path in ExecStart=, and USER means User=. etcd has not run.',
    remedy: 'Create what is missing, let the user of the unit access it, and run `systemctl daemon-reload`.',
    // systemd.exec(5). etcd-io/etcd#3331.
    reported: {decisive: ['status=200/chdir', 'status=203/exec', 'status=217/user']},
    leadsTo: ['no-quorum', 'no-answer'],
  },
  'wrong-processor': {
    title: 'The binary or the image does not fit the processor',
    check:
      'Compare `uname -m` with the platform of the image. Up to 3.4, etcd refuses to start on ARM unless it is told to.',
    remedy: 'Use the build for this processor. For that refusal, set ETCD_UNSUPPORTED_ARCH as the message says.',
    // etcd: etcdmain/etcd.go.
    reported: {decisive: ['exec format error', ['unsupported architecture', 'without', 'refusing']]},
    leadsTo: ['no-quorum', 'no-answer'],
  },
  'changed-address': {
    title: 'The address or the name of this machine differs from the one in the member list',
    check:
      'Compare --initial-advertise-peer-urls with the URL of that member in the log, or in the message of k3s or RKE2 "Found" with "expect". DHCP, a second interface or a new container has changed it.',
    remedy: copyFirst(
      'Best, give the machine its old address back, in k3s or RKE2 with --node-ip. Otherwise, with a quorum, correct the peer URL with `etcdctl member update`. Without one, `etcdsim recover DIRS… --config FILE` has the steps, if you give it the new configuration of each member. On a single server, start k3s or RKE2 once with --cluster-reset, which keeps the keys.',
    ),
    // k3s: pkg/etcd/etcd.go, with and without its typing error. k3d-io/k3d#262.
    reported: {decisive: ['not a member of the etcd cluster']},
    shownBy: ['changed-address'],
    leadsTo: ['no-quorum', 'no-answer', 'unreachable-peer', 'nothing-listens', 'listen-address', 'certificate-names'],
  },
} satisfies Troubles;
