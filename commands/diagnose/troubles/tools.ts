// commands/diagnose/troubles/tools.ts: what etcdctl, etcdutl and other clients say. No run provokes these.
import {copyFirst} from '../../../base/copy-first.ts';
import {ERR_MEMBER_NOT_FOUND} from '../../../server-core/rpctypes/errors.ts';
import {DEADLINE_EXCEEDED} from '../../../server-core/rpctypes/grpc-errors.ts';
import type {Troubles} from '../trouble.ts';
import {ANSWERS} from './connections.ts';

export const TOOL_TROUBLES = {
  'no-answer': {
    title: 'A client gets no answer: etcd is not running there, has no quorum, or the endpoint is wrong',
    check:
      'These lines lack the error of the connection; `curl -v` on /health of the endpoint shows it. A timeout also follows from http in place of https, and from a missing certificate.',
    remedy:
      'Give the client a URL of --advertise-client-urls, and for https --cacert, --cert and --key. If etcd is down, diagnose its own log; RKE2 and kubeadm have it in /var/log/pods.',
    isSymptom: true,
    // etcd-io/etcd#15836, #12234, rancher/rke2#4121, apache/apisix#9026, #10139, #3190, patroni/patroni#1207, #3314,
    // milvus-io/milvus#41106, #33085, rancher/rancher#24184, kubernetes/kubeadm#719.
    reported: {
      weak: [
        [
          DEADLINE_EXCEEDED.message,
          'error: context deadline',
          'retrying of unary invoker',
          'failed to commit proposal',
        ],
        'failed to test data store connection',
        'failed to test etcd connection',
        'failed to check local etcd status',
        'waiting for etcd server to become available',
        'cluster is unavailable or misconfigured',
        ['latest balancer error', 'retrying of unary invoker'],
        'no healthy etcd endpoint available',
        'all etcd nodes are unavailable',
        'got malformed version message',
        'failed to get list of machines',
        'error communicating with dcs',
        ['read timed out', 'port=2379'],
        'failed to create etcd client',
        'connect to etcd failed',
        'failed to bring up etcd plane',
        "couldn't parse external etcd version",
      ],
      except: ['etcdserver/', 'etcdhttp/'],
      until: ANSWERS,
    },
  },
  'dead-member': {
    title: 'kubeadm joins no node while the member list has a member that does not answer',
    check:
      '`etcdctl member list` has the address of the message. Often that node was deleted or reset while it was still a member.',
    remedy: copyFirst(
      'If that member should run, start it and open its ports. If it is gone and the others have a quorum, run `etcdctl member remove`, and join again.',
    ),
    // kubeadm: the phase check-etcd. RKE has the second phrase for every failure of etcd: rancher/rancher#24184.
    reported: {other: ['error execution phase check-etcd', 'etcd cluster is not healthy'], except: ['etcd plane']},
    leadsTo: ['no-answer'],
  },
  'damaged-backup': {
    title: 'A backup is incomplete, or is a copy of member/snap/db, which has no checksum',
    check:
      '`etcdsim data-dir inspect FILE` says which. A backup that was interrupted, or is still compressed, gives the same message.',
    remedy: copyFirst('Use a complete backup. Add --skip-hash-check only for an intact copy of a database.'),
    // etcd: etcdutl/snapshot. k3s-io/k3s#8824.
    reported: {decisive: ['snapshot missing hash', 'expected sha256', 'snapshot file integrity check failed']},
  },
  'restore-target': {
    title: 'A restore refuses a directory that exists',
    check: 'It never overwrites data. Older releases refuse an empty directory too.',
    remedy: copyFirst('Restore into a new directory, and point --data-dir of the member there.'),
    // etcd: etcdutl/snapshot. etcd-io/etcd#11618.
    reported: {decisive: ['not empty or could not be read', ['error: data-dir', '" exists']]},
  },
  'tool-version': {
    title: 'The client uses another API or command than this release has',
    check:
      'etcdctl uses the v2 API up to 3.3, and servers turn that off from 3.4 on. From 3.6 on, only etcdutl works on files.',
    remedy: 'Set ETCDCTL_API=3, and use the etcdctl and etcdutl of the release of the server.',
    reported: {other: ['no help topic for', 'response is invalid json', 'unknown flag: --data-dir']},
  },
  'tool-variable': {
    title: 'etcdctl has a setting both as a flag and as an ETCDCTL_ variable',
    check: 'The message names the variable. Images and profiles often set it.',
    remedy: 'Unset the variable, or omit the flag.',
    // etcd: pkg/flags.
    reported: {decisive: [['conflicting environment variable', 'etcdctl_']]},
    leadsTo: ['flag-and-variable'],
  },
  'unknown-member': {
    title: 'A command or a script names a member that the cluster does not have',
    check: '`etcdctl member list` has the ids. A member gets a new one when it is added again, and after a restore.',
    remedy:
      "Use the id from that list. Bitnami's script keeps the old one in the file member_id of its data directory.",
    // bitnami/bitnami-docker-etcd#10.
    reported: {other: [ERR_MEMBER_NOT_FOUND.message]},
  },
} satisfies Troubles;
