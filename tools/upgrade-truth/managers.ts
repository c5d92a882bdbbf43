// tools/upgrade-truth/managers.ts: stand-ins for systemctl, journalctl, crictl, docker and kubectl.
// Each form has only the commands of its own manager, with the names of this member. Any other ends the trial.

import {readFileSync} from 'node:fs';
import {hasImage, NAMESPACE} from './config-forms.ts';
import {launchOf} from './launch.ts';
import type {RealMachine, RealMachines} from './machines.ts';
import {CannotGoOn} from './waiting.ts';

export const MANAGERS = ['systemctl', 'journalctl', 'crictl', 'docker', 'kubectl'];

const SHOW_DEPENDENTS = 'systemctl show -p RequiredBy -p RequisiteOf -p BoundBy -p ConsistsOf -p PropagatesStopTo';

export const podNumberOf = ({name}: RealMachine): string => name.slice(1);

/** As systemd 252 prints these properties. */
function shownUnit(cluster: RealMachines, machine: RealMachine): string {
  const {form} = cluster.past;
  const {args, env} = launchOf(form, cluster.textOf(machine), {...machine, annotations: {}});
  const words = form === 'wrapper' ? [machine.configPath] : ['/usr/local/bin/etcd', ...args];
  const variables = form === 'drop-in' ? Object.entries(env).map((pair) => pair.join('=')) : [];
  return [
    `ExecStart={ path=${words[0]} ; argv[]=${words.join(' ')} ; ignore_errors=no ; start_time=[n/a] ; status=0/0 }`,
    `Environment=${variables.join(' ')}`,
    ...(form === 'environment' ? [`EnvironmentFiles=${machine.configPath} (ignore_errors=yes)`] : []),
  ].join('\n');
}

/** Each returns what it prints, if that is a string. */
function commandsOf(cluster: RealMachines, machine: RealMachine): Record<string, () => unknown> {
  const stop = (): Promise<void> => cluster.stop(machine);
  const start = (): void => cluster.start(machine);
  const restart = (): Promise<void> => stop().then(start);
  const list = (): string => (cluster.hasProcess(machine) ? machine.name : '');
  const accept = (): string => '';
  const settings = (): string => cluster.textOf(machine);
  switch (cluster.past.form) {
    case 'static-pod':
      return {'crictl ps --quiet --name ^etcd$': list};
    case 'docker-run':
      return {
        'docker stop etcd': stop,
        'docker start etcd': start,
        'docker container inspect etcd': accept,
      };
    case 'compose': {
      const compose = `docker compose -f ${machine.configPath}`;
      return {
        [`${compose} stop ${machine.name}`]: stop,
        [`${compose} up -d --no-deps ${machine.name}`]: start,
        [`${compose} config ${machine.name}`]: settings,
        [`${compose} ps -a --quiet ${machine.name}`]: () => machine.name,
      };
    }
    case 'stateful-set': {
      const {members} = cluster;
      const [kubectl, pod] = [`kubectl -n ${NAMESPACE}`, `pod etcd-${podNumberOf(machine)}`];
      const onDelete = JSON.stringify({spec: {updateStrategy: {type: 'OnDelete', rollingUpdate: null}}});
      const field = `${kubectl} get statefulset etcd -o jsonpath={.spec`;
      return {
        [`${field}.persistentVolumeClaimRetentionPolicy.whenScaled}`]: () => 'Retain',
        [`${field}.podManagementPolicy}`]: () => 'Parallel',
        // Each pod has its own settings in annotations.
        [`${field}.template}`]: () => Object.entries(machine.initial).flat().join(' '),
        [`${field}.replicas}`]: () => `${cluster.isScaledDown ? 0 : members.length}`,
        [`${kubectl} delete ${pod} --ignore-not-found`]: () => (cluster.isScaledDown ? stop() : restart()),
        [`${kubectl} patch statefulset etcd --type merge -p ${onDelete}`]: accept,
        [`${kubectl} delete ${pod}`]: restart,
        [`${kubectl} get ${pod} --ignore-not-found -o name`]: list,
        [`${kubectl} scale statefulset etcd --replicas=0`]: () => {
          cluster.isScaledDown = true;
          return Promise.all(members.map((one) => cluster.stop(one)));
        },
        [`${kubectl} scale statefulset etcd --replicas=${members.length}`]: () => {
          cluster.isScaledDown = false;
          for (const one of members) cluster.start(one);
        },
      };
    }
    default:
      return {
        'systemctl cat etcd': settings,
        'systemctl show -p ExecStart -p Environment -p EnvironmentFiles etcd': () => shownUnit(cluster, machine),
        'systemctl show -p UpheldBy etcd': () => 'UpheldBy=',
        [`${SHOW_DEPENDENTS} etcd`]: () => 'RequiredBy=app.service',
        [`${SHOW_DEPENDENTS} app.service`]: () => 'RequiredBy=',
        'systemctl is-active -- app.service': () => (machine.isDependentStopped === true ? 'inactive' : 'active'),
        'systemctl start -- app.service': () => {
          machine.isDependentStopped = false;
        },
        'systemctl daemon-reload': accept,
        'systemctl reset-failed etcd': accept,
        'systemctl stop etcd': () => {
          machine.isDependentStopped = true;
          return stop();
        },
        'systemctl start --no-block etcd': start,
        'systemctl restart etcd': restart,
      };
  }
}

/** The commands that read the member's log, whatever their other options are. */
function readersOf({past}: RealMachines, machine: RealMachine): RegExp {
  switch (past.form) {
    case 'static-pod':
      return new RegExp(`^crictl logs .*\\b${machine.name}$`);
    case 'docker-run':
      return /^docker logs .*\betcd\b/;
    case 'compose':
      return new RegExp(`^docker compose -f ${machine.configPath} logs .*\\b${machine.name}\\b`);
    case 'stateful-set':
      return new RegExp(`^kubectl -n ${NAMESPACE} logs .*\\betcd-${podNumberOf(machine)}\\b`);
    default:
      return /^journalctl .*-u etcd\b/;
  }
}

function logOf({lastLog}: RealMachine, line: string): string {
  const [, count = '0'] = / (?:-n|--tail|--lines)[ =](\d+)/.exec(line) ?? [];
  const lines = lastLog === undefined ? [] : readFileSync(lastLog, 'utf8').trimEnd().split('\n');
  return lines.slice(-Number(count)).join('\n');
}

/** Returns what the command prints. */
export async function manage(cluster: RealMachines, machine: RealMachine, line: string): Promise<string> {
  cluster.beforeCommand?.();
  if (readersOf(cluster, machine).test(line)) return logOf(machine, line);
  // The container of a member has the name of its machine as its id.
  if (cluster.past.form === 'static-pod' && /^crictl ps -a .*--name \^etcd\$/.test(line)) return machine.name;
  if (hasImage(cluster.past.form) && /^(crictl inspecti|docker image inspect) example\.com\/etcd:/.test(line))
    return '';
  const command = commandsOf(cluster, machine)[line];
  if (command === undefined) throw new CannotGoOn(`this machine has no \`${line}\``);
  const output = await command();
  return typeof output === 'string' ? output : '';
}
