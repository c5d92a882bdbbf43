// commands/diagnose/troubles/connections.ts: what the error of a connection says about its cause. No run provokes these.

import {adviceOnApi} from '../advice.ts';
import type {Troubles} from '../trouble.ts';

/** Go, Python and APISIX name the target in these ways. Without it, the connection can be any other. */
const TO_ETCD = [':2379', ':4001', 'port=2379', 'etcd endpoint', 'data from etcd'];
/** What etcd, k3s and RKE2 say when etcd answers. */
export const ANSWERS = [
  'ready to serve client requests',
  'etcd data store connection ok',
  'connection to etcd is ready',
];

export const CONNECTION_TROUBLES = {
  'nothing-listens': {
    title: 'Nothing listens at the address that a client uses: etcd is not running, or listens elsewhere',
    check:
      'Run `ss -ltnp` on that machine. In a container, 127.0.0.1 is the container itself. Without --endpoints, etcdctl asks 127.0.0.1:2379.',
    remedy:
      'If etcd is down, start it, and diagnose its own log if it exits; RKE2 and kubeadm have it in /var/log/pods. If it runs, give the client a URL of --advertise-client-urls, or add the address to --listen-client-urls.',
    isSymptom: true,
    refines: 'no-answer',
    // apache/apisix#10139, #3444, kubernetes/kubernetes#89368, milvus-io/milvus#50503.
    reported: {
      other: ['2379: connect: connection refused', ['connection refused', ...TO_ETCD]],
      except: ['etcdserver/', 'etcdhttp/', '2380: connect', '2380: getsockopt'],
      until: ANSWERS,
    },
    leadsTo: ['late-renewal'],
  },
  'unreachable-endpoint': {
    title: 'A client cannot reach the machine of etcd: a firewall, a wrong address, or a machine that is off',
    check:
      "Request /version on the endpoint from the client's machine, and then on that of etcd. A machine without etcd would refuse at once.",
    remedy: 'Open the client port in firewalls, security groups and network policies, or correct the address.',
    isSymptom: true,
    refines: 'no-answer',
    // patroni/patroni#1207, #2625. The others are Go's.
    reported: {
      other: [
        ['2379: i/o timeout', 'dial tcp'],
        ['no route to host', ...TO_ETCD],
        ['network is unreachable', ...TO_ETCD],
        ['connecttimeouterror', ...TO_ETCD],
      ],
      until: ANSWERS,
    },
    leadsTo: ['late-renewal'],
  },
  'unreachable-peer': {
    title: 'A member cannot reach the peer port of another: a firewall, a wrong address, or a machine that is off',
    check:
      'Request /version on that peer URL from this machine, and compare `etcdctl member list` with the present addresses.',
    remedy:
      'Open port 2380 between all members in both directions, start the machine, or correct the URL with `etcdctl member update`.',
    isSymptom: true,
    // etcd-io/etcd#8377, #15076.
    reported: {
      other: [
        ['2380: i/o timeout', 'dial tcp'],
        ['no route to host', ':2380'],
      ],
      until: ['elected leader', 'became leader', 'changed leader from', 'became active'],
    },
    leadsTo: ['no-quorum', 'full-buffer', 'change-rejected', 'open-learner', 'join-unanswered'],
  },
  'bad-endpoint': {
    title: "A client's endpoint is no usable URL",
    check:
      'Look at --endpoints, or at the setting of the program, for a missing scheme or host, or an empty variable. The server is not involved.',
    remedy: 'Write each endpoint in full, as in http://192.0.2.1:2379, with commas and no spaces between them.',
    // etcd-io/etcd#6614, patroni/patroni#2646.
    reported: {other: ['unsupported protocol scheme', ['no host specified', 'list of machines']]},
    leadsTo: ['no-answer'],
  },
  'missing-api': {
    title: 'A client uses an HTTP API that this etcd does not serve: v2, or the gateway of v3',
    check:
      'The path tells which. /v2 is off by default from 3.4 on, and gone in 3.6. /v3 can be off if etcd starts with --config-file.',
    remedy:
      'For /v2, move the client to v3, in Patroni with `etcd3:` in place of `etcd:`; keys are not shared between the two. For /v3, add `enable-grpc-gateway: true` to the file, and restart etcd.',
    advise: adviceOnApi,
    // patroni/patroni#2249, #1939, apache/apisix#3999, #2912, #2919.
    reported: {
      decisive: [
        ['404 page not found', 'list of machines', 'etcdexception', '/v3alpha', '/v3beta', '/v3/kv', '/v2/keys'],
        'grpc gateway is not enabled',
      ],
      other: ['failed to read etcd dir', 'failed to watch data, response code: 404'],
    },
    leadsTo: ['no-answer'],
  },
  'gateway-certificate': {
    title: "With authentication, etcd's HTTP gateway does not take a client certificate for a user",
    check: 'The client speaks HTTP, as APISIX and Patroni do, and its certificate has a common name.',
    remedy: 'Give the client a user and a password, and a certificate without a common name.',
    // etcd: embed/serve.go. apache/apisix#10180.
    reported: {
      decisive: ['commonname of client sending a request against gateway', 'cannot be used with grpc-gateway'],
    },
    leadsTo: ['no-answer'],
  },
  'tls-settings': {
    title: 'The two sides have no version of TLS or no cipher suite in common',
    check:
      'Compare --cipher-suites and --tls-min-version with the client, and with the type of the key. Scanners cause this too.',
    remedy: 'Allow a suite that fits the key, RSA or ECDSA, or update the client.',
    // Go: crypto/tls.
    reported: {other: ['no cipher suite supported by both', 'client offered only unsupported versions']},
    leadsTo: ['no-quorum', 'no-answer'],
  },
  'canceled-connection': {
    title: 'A client cancels connections that it does not need; etcd has not failed',
    check:
      'kube-apiserver 1.34 logs this every few seconds, and etcd logs a rejected connection with EOF. `etcdctl endpoint health` succeeds.',
    remedy: 'Nothing, if requests succeed.',
    isSymptom: true,
    // kubernetes/kubernetes#134080, siderolabs/talos#11797. A member that stops logs it too, but not through klog.
    reported: {weak: [['operation was canceled', '1 logging.go']]},
  },
} satisfies Troubles;
