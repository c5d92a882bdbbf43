// cli/testing/fleet.ts: one rendered file with many clusters, as kustomize or Helm print it.

export interface FleetCluster {
  readonly release: string;
  readonly memberCount: number;
  readonly flags?: readonly string[];
}

function statefulSet(namespace: string, {release, memberCount, flags = []}: FleetCluster): string {
  const peers = Array.from(
    {length: memberCount},
    (_, at) => `store-${at}=http://store-${at}.store.${namespace}.svc:2380`,
  );
  const command = [
    'etcd',
    '--data-dir=/data/etcd',
    '--listen-client-urls=http://0.0.0.0:2379',
    `--advertise-client-urls=http://store.${namespace}.svc:2379`,
    `--initial-cluster=${peers.join()}`,
    ...flags,
  ];
  return `---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  namespace: ${namespace}
spec:
  replicas: ${memberCount}
  serviceName: store
  template:
    spec:
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v${release}
          command:
${command.map((word) => `            - ${word}`).join('\n')}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates: [{metadata: {name: data}}]
`;
}

/** By namespace. A release alone is a cluster of one member. */
export const fleetOf = (clusters: Readonly<Record<string, FleetCluster | string>>): string =>
  Object.entries(clusters)
    .map(([namespace, one]) => statefulSet(namespace, typeof one === 'string' ? {release: one, memberCount: 1} : one))
    .join('');
