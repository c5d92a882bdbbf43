// commands/upgrade/kubeadm.ts: the etcd that kubeadm installs with a version of Kubernetes.
// Kubernetes: DefaultEtcdVersion in cmd/kubeadm/app/constants/constants.go, at each tag.
import {InputError} from '../../base/input-error.ts';

/** For each minor, the patches with which the etcd changes, and the newest patch that was looked up. */
const KUBEADM: Readonly<Record<string, {readonly 0: string; readonly [patch: number]: string}>> = {
  '1.29': {0: '3.5.10', 3: '3.5.12', 9: '3.5.15', 11: '3.5.16', 15: '3.5.16'},
  '1.30': {0: '3.5.12', 5: '3.5.15', 14: '3.5.15'},
  '1.31': {0: '3.5.15', 14: '3.5.24'},
  '1.32': {0: '3.5.16', 10: '3.5.24', 13: '3.5.24'},
  '1.33': {0: '3.5.21', 6: '3.5.24', 13: '3.5.24'},
  '1.34': {0: '3.6.4', 2: '3.6.5', 4: '3.6.5'},
  '1.35': {0: '3.6.6', 12: '3.6.6'},
  '1.36': {0: '3.6.8', 8: '3.6.8'},
  '1.37': {0: '3.7.0', 3: '3.7.0'},
};

/** No etcd has the major 1. */
export const isKubernetesVersion = (text: string): boolean => /^v?1\.\d+(\.\d+)?([+-].*)?$/.test(text.trim());

/** The release, and a sentence that says which patch of Kubernetes was assumed. Without one, a start has the first, and a target the newest. */
export function etcdOfKubernetes(text: string, isStart: boolean): {readonly release: string; readonly note: string} {
  const [, minor = '', patch, suffix] = /^v?(\d+\.\d+)(?:\.(\d+))?([+-].*)?$/.exec(text.trim()) ?? [];
  const row = Object.hasOwn(KUBEADM, minor) ? KUBEADM[minor] : undefined;
  const option = isStart ? '--from' : '--to';
  if (suffix !== undefined)
    throw new InputError(
      `--kubernetes ${text}: only kubeadm's etcd is known; give the etcd of this distribution with ${option}`,
    );
  if (row === undefined) {
    const minors = Object.keys(KUBEADM);
    throw new InputError(
      `--kubernetes ${text}: kubeadm's etcd is known for ${minors[0]} to ${minors.at(-1)}; give the release that \`kubeadm config images list\` prints with ${option}`,
    );
  }
  const patches = Object.keys(row).map(Number);
  const newest = Math.max(...patches);
  const wanted = Number(patch ?? (isStart ? 0 : newest));
  const assumed = Math.min(wanted, newest);
  const release = row[patches.findLast((known) => known <= wanted) ?? 0] ?? row[0];
  const fact = `kubeadm ${minor}.${assumed} installs etcd ${release}`;
  if (patch !== undefined && Number(patch) === assumed) return {release, note: `${fact}.`};
  const otherPatch = assumed === newest ? 0 : newest;
  const other = row[otherPatch] === release ? '' : ` ${minor}.${otherPatch} has ${row[otherPatch]}.`;
  return {
    release,
    note: `Kubernetes ${text.trim()} was taken as ${minor}.${assumed}: ${fact}.${other} \`kubeadm config images list\` prints yours.`,
  };
}
