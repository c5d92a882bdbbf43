// commands/diagnose/troubles/symptoms.ts: what programs say when etcd is late or refuses them without a reason. No run provokes these.
import {
  ERR_LEADER_CHANGED,
  ERR_NOT_PRIMARY,
  ERR_TIMEOUT,
  ERR_TIMEOUT_LEADER_FAIL,
} from '../../../server-core/rpctypes/errors.ts';
import type {Troubles} from '../trouble.ts';

export const SYMPTOM_TROUBLES = {
  'late-renewal': {
    title:
      'A program has lost its lease or lock because etcd answered too late, most often from a slow disk or a busy machine',
    check:
      "k3s, Kubernetes' controllers and Milvus exit on purpose then, and Patroni demotes its primary. Look for slow fdatasync and elections in etcd's log at that time. If there are none, suspect the network, or a pause of the program.",
    remedy:
      'Give etcd an SSD of its own and enough CPU, and start the program again. A longer lease, or a longer retry_timeout in Patroni, bridges short stalls.',
    isSymptom: true,
    refines: 'expired-lease',
    // k3s-io/k3s#2615, #2309, #1579, milvus-io/milvus#26846, #34416, #50752, patroni/patroni#2167.
    reported: {
      other: [
        'leaderelection lost',
        'leader election lost',
        ['failed to renew lease', 'leaderelection'],
        'disconnected from etcd',
        'connection lost detected, shuting down',
        'confirm the lease is expired',
        'self because dcs is not accessible',
      ],
    },
  },
  'leader-change': {
    title: 'A request has failed because the leader changed, as it does when the leader stalls or restarts',
    check:
      "Look at the old leader's log at that time. A slow disk, or a snapshot or migration of its virtual machine, stalls it.",
    remedy:
      'The client must try again; update it if it does not. If it recurs, end the stalls, or raise --election-timeout on all members.',
    isSymptom: true,
    // etcd: lease/lessor.go, rpctypes. patroni/patroni#3407. Healthy members log these too, so only a client's line counts.
    reported: {
      other: [ERR_NOT_PRIMARY.message],
      weak: [[ERR_LEADER_CHANGED.message, 'rpc error', 'error: etcdserver', 'status'], ERR_TIMEOUT_LEADER_FAIL.message],
      except: ['etcdserver/', 'etcdhttp', 'v3rpc', '| etcdserver'],
    },
  },
  'full-buffer': {
    title:
      'A member drops messages because a peer does not take them: that peer is stalled or cut off, or the network is too slow',
    check:
      "The message names the peer. Look at that member's log and disk, and at the losses and the delay of the network.",
    remedy: 'Repair that member or its network, or lower the load. Raft sends the messages again.',
    isSymptom: true,
    // etcd-io/etcd#19635, #6874.
    reported: {weak: ['sending buffer is full'], until: ['became active']},
  },
  'request-timeout': {
    title: 'The cluster commits requests too late or not at all: a slow disk, or too few members that keep up',
    check:
      'This line does not say which. `etcdctl endpoint status --cluster` shows members that are down or lag, and the log of the leader shows slow fdatasync.',
    remedy: 'Diagnose the logs of all members from before the first timeout. Change no data until they show the cause.',
    isUndecided: true,
    // k3s-io/k3s#2853 had a slow disk, and etcd-io/etcd#3453 a member without its data.
    reported: {other: [ERR_TIMEOUT.message]},
    leadsTo: ['no-answer'],
  },
  'failed-handshake': {
    title: 'One side rejects the certificate of the other, or its handshake: the CA, the names, the dates or the usage',
    check:
      'Only the side that rejects logs the reason, so add its log. Or run `openssl verify -CAfile CA CERTIFICATE`, and read the certificate with `openssl x509 -noout -text`.',
    remedy:
      'Use certificates from the CA that both sides trust, which are valid now, and have all addresses and both serverAuth and clientAuth.',
    isUndecided: true,
    // labring/sealos#2413, etcd-io/etcd#9785, #14324, apache/apisix#2794.
    reported: {
      other: ['tls: bad certificate', 'authentication handshake failed', 'alert bad certificate'],
      except: ['canceled', 'deadline exceeded"'],
    },
    leadsTo: ['no-answer'],
  },
} satisfies Troubles;
