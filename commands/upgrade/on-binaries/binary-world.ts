// commands/upgrade/on-binaries/binary-world.ts: runs upgrades on the user's binaries, and keeps what was replaced for that.

import type {MemberConfig} from '../../../deployment/config/member-config.ts';
import type {Configured} from '../../../deployment/on-binaries/member-settings.ts';
import {TlsFiles} from '../../../deployment/on-binaries/tls-files.ts';
import {UserDeployment} from '../../../deployment/on-binaries/user-deployment.ts';
import type {WalkFailure} from '../../../deployment/steps/failure.ts';
import type {DataSetting} from '../../../deployment/steps/on-data.ts';
import {withOwnNames} from '../../../deployment/steps/own-names.ts';
import {failureOf} from '../../../deployment/steps/walk.ts';
import type {Cluster} from '../../../library/run/cluster.ts';
import {saveLogs} from '../saved-logs.ts';
import type {BinarySetup} from './binary-run.ts';
import {checkTlsListeners} from './tls-listeners.ts';

const DAY_MS = 86_400_000;
const ETCDCTL_NOTE = 'etcdctl has read through the TLS listeners, with a client certificate that etcdsim made.';

export class BinaryWorld {
  readonly configs: readonly MemberConfig[];
  private readonly paths: readonly string[];
  private readonly tls: TlsFiles;
  private readonly date: string;
  private readonly notes = new Set<string>();
  private readonly out: string | undefined;
  private hasTls = false;

  /** `out`: the folder below which the logs of each failed run are saved. */
  constructor(paths: readonly string[], configs: readonly MemberConfig[], nowMs: number, out?: string) {
    this.out = out;
    this.paths = paths;
    this.configs = configs;
    this.tls = new TlsFiles(configs);
    // The earliest time of this day at which the same certificates are valid as now: a question then repeats its runs.
    const changes = this.tls.originals.flatMap(({validFrom, validTo}) => [validFrom, validTo].map(Date.parse));
    this.date = new Date(Math.max(nowMs - (nowMs % DAY_MS), ...changes.filter((ms) => ms <= nowMs))).toISOString();
  }

  /** Of all runs so far. */
  get setup(): BinarySetup {
    return {hasTls: this.hasTls, notes: [...this.tls.notes, ...this.notes], certificates: [...this.tls.used]};
  }

  async failureOf(
    upgrade: Omit<Configured, 'configs'>,
    setting: DataSetting,
    seed = 1,
  ): Promise<WalkFailure | undefined> {
    const {configs, tls, notes, date} = this;
    const deployment = new UserDeployment({...upgrade, configs}, tls, notes);
    const afterSection = async (cluster: Cluster): Promise<void> => {
      if ((await checkTlsListeners(cluster, deployment, tls)) > 0) notes.add(ETCDCTL_NOTE);
    };
    const binaries = {binary: this.paths, date, deployment};
    const found = await failureOf(
      {...upgrade, setting},
      {seed, binaries, afterSection, rejectsPeers: deployment.rejectsPeers},
    );
    this.hasTls ||= deployment.hasPeerTls || deployment.tlsListeners.size > 0;
    if (found === undefined) return undefined;
    const failure = {...withOwnNames(found, upgrade.data), ...this.savedLogs(deployment.logs, upgrade)};
    const error = deployment.lastTlsError;
    if (error === undefined || failure.message.includes(error)) return failure;
    return {...failure, message: `${failure.message}; a member has logged "${error}"`};
  }

  private savedLogs(logs: UserDeployment['logs'], {data = []}: Pick<Configured, 'data'>): Pick<WalkFailure, 'logs'> {
    if (this.out === undefined) return {};
    const texts = [...logs].map(([machine, parts]) => {
      const name = data[Number(machine.slice(1)) - 1]?.name ?? machine;
      return [name, parts.join('')] as const;
    });
    return {logs: saveLogs(this.out, 'upgrade', texts)};
  }
}
