// deployment/config/change/harmless.ts: the differences that cannot harm a cluster, each with its reason.
// Guarantee: the gate passes no other difference that it has not judged. docs/reference/upgrade-gate.md prints this table.

export interface Context {
  /** Undefined: that side lacks it. */
  readonly before: string | undefined;
  readonly after: string | undefined;
  /** The last key of the field. */
  readonly key: string;
  readonly isNewObject: boolean;
  /** A volume of the member is a folder of its machine. */
  readonly usesHostPath: boolean;
  /** Does a Service or a NetworkPolicy choose pods by this label? */
  readonly isSelectedBy: (label: string) => boolean;
}

export interface Harmless {
  readonly what: string;
  readonly why: string;
  /** For `KIND PATH`, as in `StatefulSet spec.replicas`. A file without a kind has its form, and a setting is `flag NAME`. */
  readonly pattern: RegExp;
  readonly when?: (context: Context) => boolean;
}

/** Kubernetes: "Quantity". */
function amountOf(text = ''): number {
  if (text.endsWith('m')) return Number(text.slice(0, -1)) / 1000;
  const [, digits, unit = '', binary] = /^([\d.]+)(?:([kKMGT])(i)?)?$/.exec(text) ?? [];
  return (
    Number(digits) * (binary === undefined ? 1000 : 1024) ** (unit === '' ? 0 : 'KMGT'.indexOf(unit.toUpperCase()) + 1)
  );
}

const grows = ({before, after}: Context): boolean => amountOf(after) >= amountOf(before);

/** Through these, a mesh, a network plugin or a tool of deployment acts on an object. */
const ACTING = /inject|istio|linkerd|cni|network|unready|hook|sync-options|force|prune|apparmor|seccomp|default-class/i;

export const HARMLESS: readonly Harmless[] = [
  {
    what: 'Labels and annotations, unless pods are selected by them, or a mesh, a network plugin or a deployment tool acts on them',
    why: 'At most they restart the members one at a time.',
    pattern: /(?:metadata\.|services\.[^.]+\.)(?:labels|annotations)\b|^Kustomization commonAnnotations\b/,
    when: ({key, isSelectedBy}) => !ACTING.test(key) && !isSelectedBy(key),
  },
  {
    what: "An object's `status`, and what the API server records about it",
    why: 'Applying a file does not change them.',
    pattern: / status\b|metadata\.(?:creationTimestamp|generation|managedFields|resourceVersion|selfLink|uid)\b/,
  },
  {
    what: 'Requests for CPU and memory',
    why: 'A pod that finds no node stops the roll-out while the others serve.',
    pattern: /\bresources(?:$|\.requests(?:$|\.(?:cpu|memory|ephemeral-storage)$)|\.limits$)/,
  },
  {
    what: 'A limit of CPU, memory or open files, or the size of a volume, if it grows or is removed',
    why: 'The member has all that it had. At worst, the API server rejects the change.',
    pattern: /\bresources\.(?:limits\.[\w-]+|requests\.storage)$| LimitNOFILE$/,
    when: (context) => context.after === undefined || grows(context),
  },
  {
    what: 'Where pods are scheduled, unless they have a `hostPath`',
    why: 'A claim follows its pod, or keeps it from starting, which stops the roll-out.',
    pattern: /\.(?:affinity|nodeSelector|priority(?:ClassName)?|tolerations|topologySpreadConstraints)\b/,
    when: ({usesHostPath}) => !usesHostPath,
  },
  {
    what: "The timing of a readiness probe or of Compose's health check",
    why: 'Neither restarts a member.',
    pattern: /\.(?:readinessProbe\.\w+(?:Seconds|Threshold)|healthcheck\.(?:interval|retries|start_\w+|timeout))$/,
  },
  {
    what: 'The timing of a liveness or startup probe, if it gets more patient',
    why: 'It restarts no member that it would have left alone.',
    pattern: /\.(?:liveness|startup)Probe\.(?:\w+Seconds|failureThreshold)$/,
    when: grows,
  },
  {
    what: 'How containers are stopped, how soon they are restarted, and what is kept of them',
    why: 'The runs also kill members.',
    pattern:
      /\.(?:minReadySeconds|revisionHistoryLimit|termination\w+|stop_grace_period|depends_on)\b| (?:RestartSec|TimeoutStopSec)$/,
  },
  {
    what: 'When images are pulled, and when members are started and restarted, unless that is turned off',
    why: 'A member that ends still comes back.',
    pattern: /\.(?:imagePullPolicy|pull_policy|restart)$|\.imagePullSecrets\b| (?:Restart|WantedBy)$/,
    when: ({key, after}) =>
      after === undefined ? /pull.?policy/i.test(key) : !/^(?:no|never|false|on-success|)$/i.test(after),
  },
  {
    what: 'Whether a pod gets the token of its service account',
    why: 'etcd does not call the API of Kubernetes.',
    pattern: /\.automountServiceAccountToken$/,
  },
  {
    what: 'A new PodDisruptionBudget, a new Service that is not exposed, and a new port of a Service or a container',
    why: 'It takes nothing away.',
    pattern: /^(?:Service|PodDisruptionBudget) |\.ports\[[^\]]*\]\.(?:name|containerPort|protocol)$/,
    when: ({before, after = '', key, isNewObject}) =>
      isNewObject
        ? key !== 'externalIPs' && !/^(?:LoadBalancer|NodePort)$/.test(after)
        : before === undefined && /^(?:name|(?:container|target)?[pP]ort|protocol)$/.test(key),
  },
  {
    what: "A unit's description and order, the version of a Compose file, and where output goes",
    why: 'etcd does not see them.',
    pattern:
      / (?:After|Description|Documentation|Standard\w+|Syslog\w+|Wants)$|^compose (?:version$|services\.[^.]+\.logging\b)/,
  },
  {
    what: 'What kubeadm gives to other components',
    why: "etcd's pod is made without it.",
    pattern:
      /(?:^ClusterConfiguration |\.clusterConfiguration\.)(?:apiServer|controllerManager|dns|proxy|scheduler)\b|\.topology\.workers\b/,
  },
  {
    what: 'The number of members, if an operator or Cluster API changes it',
    why: 'They add and remove members one at a time.',
    pattern: /^(?:EtcdCluster|KubeadmControlPlane|Cluster) spec\.(?:size|(?:topology\.controlPlane\.)?replicas)$/,
    when: ({after}) => amountOf(after) > 0,
  },
  {
    what: 'Flags for logs, traces, profiles and the detail of metrics',
    why: 'They change only what a member tells about itself.',
    pattern: /^flag (?:log-(?:level|format|package-levels)|debug|metrics|enable-pprof|.*tracing.*|.*warning-.*)$/,
  },
  {
    what: '`--initial-cluster`, with its state and token',
    why: 'A member that has data does not read them.',
    pattern: /^flag initial-cluster/,
  },
  {
    what: 'Flags for the number of old files, and for the layout and the upkeep of the database',
    why: 'Members give the same answers with each value.',
    pattern:
      /^flag (?:max-(?:snapshots|wals)|.*freelist-type|.*compaction-sleep-interval|initial-election-tick-advance)$/,
  },
];

/** `field`: `KIND PATH`. */
export const isHarmless = (field: string, context: Context): boolean =>
  HARMLESS.some(({pattern, when}) => pattern.test(field) && when?.(context) !== false);
