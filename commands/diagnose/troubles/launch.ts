// commands/diagnose/troubles/launch.ts: what fails before etcd runs at all. No run provokes these.
import {copyFirst} from '../../../base/copy-first.ts';
import type {Troubles} from '../trouble.ts';

/** k3s and the kubelet miss other programs too, without harm. */
const COMMANDS = ['etcd":', 'etcdctl":', 'exec: "-', 'sh":'];

export const LAUNCH_TROUBLES = {
  'failed-script': {
    title: 'A script around etcd, such as the entrypoint of its image, has failed',
    check:
      'The message is from the shell, and names the script and its line. Often an argument or a variable is missing.',
    remedy:
      'Correct that line or its input, use another version of the image, or start etcd directly. The data needs no repair.',
    // bash. appcelerator-archive/docker-etcd#3.
    reported: {
      other: ['invalid option', 'command not found', 'unbound variable', 'syntax error', 'bad substitution'].map(
        (phrase) => [phrase, '.sh: line'] as const,
      ),
    },
    leadsTo: ['no-answer'],
  },
  'missing-command': {
    title: 'The image does not have the command that the container is to run',
    check:
      'The message names it. If it is a flag, the path of etcd is missing before the flags. Newer images have no shell.',
    remedy:
      'Begin the command with the path of the binary, /usr/local/bin/etcd in the official images, and run etcdctl without a shell.',
    // etcd-io/etcd#7043, #7088, openshift/openshift-ansible#8388, rancherlabs/support-tools#278.
    reported: {
      other: [
        ['executable file not found in', ...COMMANDS],
        ['not found or does not exist', 'container command'],
        ['starting container process caused', ...COMMANDS],
        ['unable to start container process', ...COMMANDS],
      ],
    },
    leadsTo: ['no-answer'],
  },
  'no-etcd-pod': {
    title: 'The kubelet does not run the pod of etcd, because it exits itself or cannot start the pod',
    check:
      'RKE2 has the reason in agent/logs/kubelet.log and agent/containerd/containerd.log, below /var/lib/rancher/rke2: often a wrong kubelet-arg, a forbidden node label or a missing image. If /var/log/pods has a log of etcd, diagnose that.',
    remedy: 'Correct what the kubelet complains about, and restart the server. The data of etcd needs no repair.',
    // rancher/rke2#9224, #4972, #4907. Each start waits for the pod for a while.
    reported: {
      other: ['kubelet exited'],
      weak: ['pod for etcd not synced'],
      until: ['pod for etcd is synced', 'etcd data store connection ok'],
    },
    leadsTo: ['no-answer'],
  },
  'waits-for-bootstrap': {
    title: 'Talos has not started etcd: the cluster was never bootstrapped, or this node cannot join it',
    check:
      '`talosctl etcd members` on the other nodes shows whether a cluster exists. If so, "retrying error" has the reason.',
    remedy:
      'Only for a new cluster, run `talosctl bootstrap` once, on one node. Otherwise let this node reach the endpoint of the cluster, and ports 2379 and 2380 of the members.',
    isSymptom: true,
    // siderolabs/talos#5350, #5942.
    reported: {weak: ['etcd is waiting to join the cluster'], until: ['service[etcd](running)']},
  },
  'earlier-data': {
    title: 'kubeadm finds the data of an earlier or an external etcd in its directory',
    check:
      'Look whether an etcd still uses /var/lib/etcd. An earlier `kubeadm init` leaves it behind, and so can `kubeadm reset`.',
    remedy: copyFirst(
      'For an external etcd, name it under etcd.external in the configuration. Only for a new cluster, stop the old etcd and move the directory away.',
    ),
    // kubernetes/kubeadm#1642, #76.
    reported: {decisive: ['/var/lib/etcd is not empty']},
  },
} satisfies Troubles;
