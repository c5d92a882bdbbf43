// deployment/config/testing/samples.ts: configurations in the styles of common installers. Each secret in them contains `s3cret`.

import {fileOf} from '../form-of.ts';
import type {MemberConfig} from '../member-config.ts';
import {configsOf} from '../read-config.ts';

/** The first member of these files, by their names. */
export function configOf(files: Readonly<Record<string, string>>): MemberConfig {
  const [config] = configsOf(Object.entries(files).map(([path, text]) => fileOf(path, text)));
  if (config === undefined) throw new Error('no file');
  return config;
}

const pod = (container: string): string => `apiVersion: v1
kind: Pod
metadata:
  annotations: {note: s3cret}
spec:
  containers:
  - {name: backup, image: example.com/backup:1.0, args: [--password=s3cret]}
  - name: etcd
${container}
    volumeMounts:
    - {mountPath: /data, name: data}
    - {mountPath: /pki/, name: pki}
  volumes:
  - {name: data, hostPath: {path: /var/lib/etcd}}
  - {name: pki, hostPath: {path: /etc/pki/etcd}}
`;

const RANCHER = `advertise-client-urls: https://192.0.2.1:2379
client-transport-security:
  cert-file: /pki/server.crt
  client-cert-auth: true
  trusted-ca-file: /pki/ca.crt
data-dir: /data/db
election-timeout: 5000
experimental-initial-corrupt-check: true # keep
experimental-watch-progress-notify-interval: 5000000000
heartbeat-interval: 500
initial-cluster-token: s3cret
listen-client-http-urls: https://127.0.0.1:2382
log-outputs:
- stderr
logger: zap
snapshot-count: 10000
socket-options:
  reuse-address: true
  reuse-port: true
`;

/** All run on 3.5.16, with the initial check for corruption. */
export const SAMPLES = {
  kubeadm: {
    'etcd.yaml': pod(`    command:
    - etcd
    - --data-dir=/data
    # why
    - --experimental-initial-corrupt-check=true
    - --experimental-compact-hash-check-enabled
    - --initial-cluster-token
    - s3cret
    - --enable-v2=false
    - --backend-bbolt-freelist-type=array
    - --trusted-ca-file=/pki/ca.crt
    - --snapshot-count=10000
    image: example.com/etcd:3.5.16-0@sha256:0123`),
  },
  'args and env': {
    'etcd.yaml': pod(`    image: "example.com/etcd:v3.5.16"
    args: ["--enable-v2", "--name", "$(NAME)", "--data-dir=/data"]
    env:
    - {name: NAME, value: m1}
    - name: AWS_KEY
      value: s3cret
    - name: ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK
      value: "true"
    - name: ETCD_ROOT_PASSWORD
      value: s3cret`),
  },
  'sh -c': {
    'etcd.yaml': pod(`    image: etcd:3.5.16-0
    command:
    - /bin/sh
    - -c
    - |
      export KEY=s3cret
      exec /usr/local/bin/etcd --name $(hostname -s) \\
        --data-dir /data \\
        --experimental-initial-corrupt-check \\
        --enable-v2 >> /var/log/etcd.log 2>&1`),
  },
  k3s: {config: RANCHER},
  RKE2: {
    'etcd.yaml': pod(`    args: [--config-file=/data/config]
    command: [etcd]
    image: example.com/hardened-etcd:v3.5.16-k3s1-build20241106`),
    config: RANCHER,
  },
  JSON: {
    'etcd.json': '{\n  "data-dir": "/d",\n  "experimental-initial-corrupt-check": true,\n  "enable-v2": true\n}\n',
  },
  kubespray: {
    'etcd.env': `ETCD_DATA_DIR=/var/lib/etcd
ETCD_INITIAL_CLUSTER_TOKEN=s3cret
ETCD_PROXY=off
ETCD_AUTO_COMPACTION_RETENTION=8
ETCD_MAX_REQUEST_BYTES=1572864
ETCD_LOG_LEVEL=info
ETCD_MAX_SNAPSHOTS=5
ETCD_UNSUPPORTED_ARCH=arm64
# was: s3cret
ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True
ETCDCTL_USER=root:s3cret`,
  },
  Patroni: {
    'etcd.conf': `ETCD_NAME="m1"
ETCD_INITIAL_CLUSTER="m1=http://192.0.2.1:2380,m2=http://192.0.2.2:2380"
export ETCD_ENABLE_V2="true"
ETCD_INITIAL_ELECTION_TICK_ADVANCE="false"
ETCD_GRPC_KEEPALIVE_INTERVAL="2h0m0s"
ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK="true"
`,
  },
  Debian: {
    'etcd.service': `[Service]
Environment=DAEMON_ARGS=
Environment=ETCD_NAME=%H
Environment=ETCD_DATA_DIR=/var/lib/etcd/default
EnvironmentFile=-/etc/default/%p
#ExecStart=/bin/false
ExecStart=/usr/bin/etcd $DAEMON_ARGS
`,
    etcd: '## options\nETCD_NAME=m1\nDAEMON_ARGS="--enable-v2 --experimental-initial-corrupt-check --max-wals 7"\n',
  },
  unit: {
    'etcd.service': `[Unit]
Description=etcd
[Service]
Environment="KEY=s3cret"
Environment="ETCD_PROXY=off"
ExecStart=/usr/local/bin/etcd \\
  --initial-cluster-token s3cret \\
  --experimental-initial-corrupt-check=true \\
  # --debug \\
  --data-dir /var/lib/etcd \\
  --enable-v2
Restart=always
`,
  },
  ps: {
    'ps.txt': `UID PID PPID C STIME TTY TIME CMD
etcd 812 1 2 09:14 ? 00:03:11 /usr/bin/etcd --name etcd --enable-v2 --experimental-initial-corrupt-check=true
root 977 901 0 11:02 pts/0 00:00:00 grep etcd
`,
  },
} as const satisfies Record<string, Record<string, string>>;
