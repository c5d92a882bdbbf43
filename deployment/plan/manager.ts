// deployment/plan/manager.ts: the commands with which each kind of manager stops, changes and starts a member.
// Guarantee: a plan has those of the user's form, or steps by hand, and never those of another form.
import {posix} from 'node:path';
import type {PlanLine} from '../../reports/upgrade/upgrade-page.ts';
import {byHand, shell, word} from './lines.ts';
import type {Manager} from './site.ts';

type Of<Kind> = Extract<Manager, {readonly kind: Kind}>;

export interface Stopping {
  readonly stop: readonly PlanLine[];
  /** A command that succeeds once the member has ended, if `stop` does not wait for that. */
  readonly hasStopped?: string;
}

export interface ManagerLines extends Stopping {
  /** Sentences. `images`: those that the plan needs, as far as the files show them. */
  readonly introduction: (images: readonly string[], releases: readonly string[]) => string[];
  /** The programs that its commands need. */
  readonly tools: readonly string[];
  /** Only reads, and fails unless the manager knows this member and can be asked. */
  readonly check?: string;
  /** Prints the end of the member's log. */
  readonly log?: string;
  /** Fails unless the image that follows it is on this machine. */
  readonly inspect?: string | undefined;
  /** It does not wait until the member serves. */
  readonly start: (isChanged: boolean) => PlanLine[];
  /** What to do by hand. `isStopped`: a step has stopped the member, which is the default. */
  readonly replace: (release: string, isStopped?: boolean) => string;
  /** Keeps the file of a stopped member under that suffix, for a rollback, unless an earlier try has done so. */
  readonly keep?: (suffix: string) => PlanLine[];
  /** The same for a running member. */
  readonly backUp?: (suffix: string) => PlanLine[];
  /** Gives a stopped member the file that was kept. */
  readonly putBack?: (suffix: string) => PlanLine[];
  /** For a restore, if `stop` does not leave a member stopped. `count`: of the members, as a word of the shell. */
  readonly together?: (count: string) => Stopping & {readonly start: readonly PlanLine[]};
  /** Starts a stopped member whose configuration stays, if `start` would need the user's hands. */
  readonly resume?: readonly PlanLine[];
  /** Where the member's file is while it is changed, if not at its own path. */
  readonly changedAt?: string;
}

/** A start that succeeds writes more lines, so the error of an earlier one is no longer among them. */
const LOG_LINES = 60;
const KEEP_CONFIGURATION = 'Keep a copy of the configuration, for a rollback.';
const replaceImage = (release: string): string => `replace the image by that of etcd ${release}`;

function pulls(engine: string, images: readonly string[], releases: readonly string[]): string {
  const commands = images.map((image) => `${engine} pull ${word(image)}`).join('; ');
  return `Pull the images on each machine first; for an image from another repository, ask again with --to IMAGE: ${commands || `${engine} pull <IMAGE>, with your image of etcd ${releases.join(', ')}`}`;
}

const systemd = ({unit, reloads, engine, tagVariable}: Of<'systemd'>): ManagerLines => ({
  introduction: (images, releases) =>
    engine === undefined
      ? ['Keep the old binary and a copy of the configuration, for a rollback.']
      : [pulls(engine, images, releases), KEEP_CONFIGURATION],
  tools: ['systemctl'],
  inspect: engine && `${engine} image inspect`,
  check: `systemctl cat ${word(unit)} >/dev/null`,
  log: `journalctl -u ${word(unit)} -n ${LOG_LINES} -o cat --no-pager`,
  stop: [shell(`systemctl stop ${word(unit)}`)],
  start: (isChanged) =>
    [
      ...(reloads && isChanged ? ['systemctl daemon-reload'] : []),
      // After a crash loop, systemd's start limit also refuses a manual start, and --no-block would hide that.
      `systemctl reset-failed ${word(unit)} 2>/dev/null || true`,
      `systemctl start --no-block ${word(unit)}`,
    ].map(shell),
  replace: (release) => {
    if (tagVariable !== undefined) return `set ${tagVariable} to v${release}`;
    return engine === undefined ? `replace the binary by etcd ${release}` : replaceImage(release);
  },
});

function staticPod({manifest}: Of<'static-pod'>): ManagerLines {
  // kubelet runs every file of its folder, also a backup copy. So the manifest waits one folder higher.
  const parked = posix.join(posix.dirname(posix.dirname(manifest)), posix.basename(manifest));
  // The copy of an earlier upgrade can be older than changes that were made since.
  const copy = (suffix: string): string => `${word(`${parked}.${suffix}`)}."$plan"`;
  const keep = (file: string, suffix: string): PlanLine[] =>
    [`kept=${copy(suffix)}`, `[ -s "$kept" ] || cp ${word(file)} "$kept"`].map(shell);
  return {
    introduction: (images, releases) => [
      `kubelet runs etcd while ${manifest} exists. Keep no copy in that folder: it would run, too.`,
      pulls('crictl', images, releases),
      'kubeadm upgrade writes the manifest again: set etcd.local.imageTag in its ClusterConfiguration, or use --etcd-upgrade=false.',
    ],
    tools: ['crictl'],
    inspect: 'crictl inspecti',
    check: [
      `crictl ps --quiet --name '^etcd$' >/dev/null && {`,
      `  [ -e ${word(manifest)} ] || [ -e ${word(parked)} ] ||`,
      `  stop ${word(`the manifest is missing. Put it at ${parked}.`)}; }`,
    ].join('\n'),
    log: `crictl logs --tail ${LOG_LINES} "$(crictl ps -a --latest --quiet --name '^etcd$')"`,
    stop: [`manifest=${word(manifest)}`, `[ ! -e "$manifest" ] || mv -b "$manifest" ${word(parked)}`].map(shell),
    hasStopped: `running=$(crictl ps --quiet --name '^etcd$') && [ -z "$running" ]`,
    start: () => [`manifest=${word(manifest)}`, `[ -e "$manifest" ] || mv ${word(parked)} "$manifest"`].map(shell),
    replace: (release, isStopped = true) => `${replaceImage(release)}, in ${isStopped ? parked : manifest}`,
    backUp: (suffix) => keep(manifest, suffix),
    keep: (suffix) => keep(parked, suffix),
    putBack: (suffix) => [shell(`cp ${copy(suffix)} ${word(parked)}`)],
    changedAt: parked,
  };
}

function compose({file, services}: Of<'compose'>): ManagerLines {
  const command = `docker compose -f ${word(file)}`;
  return {
    introduction: (images, releases) => [
      `Each member is a service of ${file}: ${services.join(', ')}. Run its steps where the advertised client URLs of all can be reached.`,
      'If those have the names of services, add the names to /etc/hosts with the addresses of the containers, or use a container in the same network.',
      'Always name the service: without it, `up` restarts all members that have changed at once.',
      'Make each change in the service whose turn it is. A line that the services share changes at the first one.',
      pulls('docker', images, releases),
      KEEP_CONFIGURATION,
    ],
    tools: ['docker'],
    check: `${command} ps --all --quiet "$service" >/dev/null`,
    log: `${command} logs --no-log-prefix --tail ${LOG_LINES} "$service"`,
    inspect: 'docker image inspect',
    stop: [shell(`${command} stop "$service"`)],
    start: () => [shell(`${command} up -d --no-deps "$service"`)],
    replace: replaceImage,
  };
}

export const kubectlOf = ({namespace}: Of<'stateful-set'>): string =>
  `kubectl -n ${namespace === undefined ? '"$namespace"' : word(namespace)}`;

/** With OnDelete, a changed template reaches a pod only when that is deleted, so the plan decides the order. */
export const onDeleteWords = (manager: Of<'stateful-set'>): string[] => [
  `${kubectlOf(manager)} patch statefulset ${word(manager.name)} --type merge`,
  `-p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'`,
];

function statefulSet(manager: Of<'stateful-set'>): ManagerLines {
  const {name} = manager;
  const kubectl = kubectlOf(manager);
  const scale = `${kubectl} scale statefulset ${word(name)} --replicas=`;
  return {
    introduction: () => [
      `Each member is a pod of the StatefulSet ${name}. Run its steps where the members' URLs can be reached, such as in another pod.`,
      "The checks need the member's volume: mount its claim in that pod, on the same node.",
      'Apply a change to the StatefulSet once, at its first member. If Helm or an operator manages it, make the changes there, and keep the strategy OnDelete.',
      'Keep a copy of the StatefulSet, for a rollback, and restore its updateStrategy at the end.',
    ],
    tools: ['kubectl'],
    // The object on the server can differ from the user's file.
    check: [
      `policy=$(${kubectl} get statefulset ${word(name)} \\`,
      "  -o 'jsonpath={.spec.persistentVolumeClaimRetentionPolicy.whenScaled}') && {",
      `  [ "$policy" != Delete ] || stop 'scaling down would delete the volumes.' 'Set whenScaled to Retain.'; }`,
    ].join('\n'),
    log: `${kubectl} logs --tail ${LOG_LINES} "$pod"`,
    stop: [],
    start: () => [shell(`${kubectl} delete pod "$pod" --ignore-not-found`)],
    together: (count) => ({
      stop: [shell(`${scale}0`)],
      hasStopped: `left=$(${kubectl} get pod "$pod" --ignore-not-found -o name) && [ -z "$left" ]`,
      start: [
        byHand('unless podManagementPolicy is Parallel, remove the probes until all pods run: the first has no quorum'),
        shell(scale + count),
      ],
    }),
    replace: replaceImage,
  };
}

const container = ({engine}: Of<'container'>): ManagerLines => ({
  introduction: (images, releases) => [pulls(engine, images, releases), KEEP_CONFIGURATION],
  tools: [engine],
  check: `${engine} container inspect "$container" >/dev/null`,
  log: `${engine} logs --tail ${LOG_LINES} "$container"`,
  inspect: `${engine} image inspect`,
  stop: [shell(`${engine} stop "$container"`)],
  resume: [shell(`${engine} start "$container"`)],
  start: () => [byHand(`remove the container, but not its volumes, and repeat its command \`${engine} run\``)],
  replace: replaceImage,
});

/** No plan is printed for these managers, because none was tried with them. */
const UNTRIED: ManagerLines = {introduction: () => [], tools: [], stop: [], start: () => [], replace: replaceImage};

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
