// deployment/plan/manager.ts: what an operator needs and does by hand with each kind of manager. shell/managers/ has its commands.
// Guarantee: a plan has those of the user's form, or steps by hand, and never those of another form.
import {posix} from 'node:path';
import type {PlanLine} from '../../reports/upgrade/upgrade-page.ts';
import {byHand, type Command, word} from './lines.ts';
import type {Manager} from './site.ts';

type Of<Kind> = Extract<Manager, {readonly kind: Kind}>;

export interface ManagerLines {
  /** Sentences. `images`: those that the plan needs, as far as the files show them. */
  readonly introduction: (images: readonly string[], releases: readonly string[]) => string[];
  /** The programs that its commands need. */
  readonly tools: readonly string[];
  /** Fails unless the image that follows it is on this machine. */
  readonly inspect?: string | undefined;
  /** What starts a changed member, if no command can. */
  readonly startByHand?: PlanLine;
  /** For what the manager has stopped together with the member: once that serves again, and once it is gone for good. */
  readonly dependents?: {readonly start: Command; readonly leave: Command};
  /** What to do by hand. `isStopped`: a step has stopped the member, which is the default. */
  readonly replace: (release: string, isStopped?: boolean) => string;
  /** Keeps the file of a stopped member under that suffix, for a rollback, unless an earlier try has done so. */
  readonly keep?: (suffix: string) => Command[];
  /** The same for a running member. */
  readonly backUp?: (suffix: string) => Command[];
  /** Gives a stopped member the file that was kept. */
  readonly putBack?: (suffix: string) => Command[];
  /** Where the member's file is while it is changed, if not at its own path. */
  readonly changedAt?: string;
}

const KEEP_CONFIGURATION = 'Keep a copy of the configuration, for a rollback.';
const replaceImage = (release: string): string => `replace the image by that of etcd ${release}`;

function pulls(engine: string, images: readonly string[], releases: readonly string[]): string {
  const commands = images.map((image) => `${engine} pull ${word(image)}`).join('; ');
  return `Pull the images on each machine first; for an image from another repository, ask again with --to IMAGE: ${commands || `${engine} pull <IMAGE>, with your image of etcd ${releases.join(', ')}`}`;
}

const systemd = ({engine, tagVariable}: Of<'systemd'>): ManagerLines => ({
  introduction: (images, releases) =>
    engine === undefined
      ? ['Keep the old binary and a copy of the configuration, for a rollback.']
      : [pulls(engine, images, releases), KEEP_CONFIGURATION],
  tools: ['systemctl'],
  dependents: {start: 'start_dependents', leave: 'name_dependents'},
  inspect: engine && `${engine} image inspect`,
  replace: (release) => {
    if (tagVariable !== undefined) return `set ${tagVariable} to v${release}`;
    return engine === undefined ? `replace the binary by etcd ${release}` : replaceImage(release);
  },
});

/** kubelet runs every file of its folder, also a backup copy. So the manifest of a stopped member waits one folder higher. */
export const parkedPathOf = ({manifest}: Of<'static-pod'>): string =>
  posix.join(posix.dirname(posix.dirname(manifest)), posix.basename(manifest));

function staticPod(manager: Of<'static-pod'>): ManagerLines {
  const [{manifest}, parked] = [manager, parkedPathOf(manager)];
  // The copy of an earlier upgrade can be older than changes that were made since.
  const copy = (suffix: string): string => `${word(`${parked}.${suffix}`)}."$plan"`;
  const keep = (file: string, suffix: string): Command[] => [['keep_copy', word(file), copy(suffix)]];
  return {
    introduction: (images, releases) => [
      `kubelet runs etcd while ${manifest} exists. Keep no copy in that folder: it would run, too.`,
      pulls('crictl', images, releases),
      'kubeadm upgrade writes the manifest again: set etcd.local.imageTag in its ClusterConfiguration, or use --etcd-upgrade=false.',
    ],
    tools: ['crictl'],
    inspect: 'crictl inspecti',
    replace: (release, isStopped = true) => `${replaceImage(release)}, in ${isStopped ? parked : manifest}`,
    backUp: (suffix) => keep(manifest, suffix),
    keep: (suffix) => keep(parked, suffix),
    putBack: (suffix) => [['cp', copy(suffix), word(parked)]],
    changedAt: parked,
  };
}

function compose({file, services}: Of<'compose'>): ManagerLines {
  return {
    introduction: (images, releases) => [
      `Each member is a service of ${file ?? 'a Compose file'}: ${services.join(', ')}. Run its steps where the advertised client URLs of all can be reached.`,
      'If those have the names of services, add the names to /etc/hosts with the addresses of the containers, or use a container in the same network.',
      'Always name the service: without it, `up` restarts all members that have changed at once.',
      'Make each change in the service whose turn it is. A line that the services share changes at the first one.',
      pulls('docker', images, releases),
      KEEP_CONFIGURATION,
    ],
    tools: ['docker'],
    inspect: 'docker image inspect',
    replace: replaceImage,
  };
}

function statefulSet({name}: Of<'stateful-set'>): ManagerLines {
  return {
    introduction: () => [
      `Each member is a pod of the StatefulSet ${name}. Run its steps where the members' URLs can be reached, such as in another pod.`,
      "The checks need the member's volume: mount its claim in that pod, on the same node.",
      'Apply a change to the StatefulSet once, at its first member. If Helm or an operator manages it, make the changes there, and keep the strategy OnDelete.',
      'Keep a copy of the StatefulSet, for a rollback, and restore its updateStrategy at the end.',
    ],
    tools: ['kubectl'],
    replace: replaceImage,
  };
}

const container = ({engine}: Of<'container'>): ManagerLines => ({
  introduction: (images, releases) => [pulls(engine, images, releases), KEEP_CONFIGURATION],
  tools: [engine],
  inspect: `${engine} image inspect`,
  startByHand: byHand(`remove the container, but not its volumes, and repeat its command \`${engine} run\``),
  replace: replaceImage,
});

/** No plan is printed for these managers, because none was tried with them. */
const UNTRIED: ManagerLines = {introduction: () => [], tools: [], replace: replaceImage};

/** The commands that follow once a member that was stopped serves again. */
export const afterStart = (manager: Manager): Command[] => {
  const {dependents} = linesOf(manager);
  return dependents === undefined ? [] : [dependents.start];
};

export function linesOf(manager: Manager): ManagerLines {
  switch (manager.kind) {
    case 'systemd':
      return systemd(manager);
    case 'static-pod':
      return staticPod(manager);
    case 'compose':
      return compose(manager);
    case 'stateful-set':
      return statefulSet(manager);
    case 'container':
      return container(manager);
    case 'embedded':
    case 'other':
      return UNTRIED;
  }
}
