// commands/recover/plan/plan.ts: what all parts of the printed steps need to know about a recovery.
import {digestText} from '../../../base/digest.ts';
import type {MemberConfig} from '../../../deployment/config/member-config.ts';
import {type Machine, settingOf} from '../../../deployment/examination/stored/members.ts';
import type {Site} from '../../../deployment/plan/site.ts';
import type {Outage} from '../outage.ts';
import type {Recovery} from '../recoveries.ts';
import {type RecoveryStep, stopsAll} from '../steps.ts';
import {examinedVariables, examinedWords} from './examined.ts';

export interface Plan {
  readonly outage: Outage;
  readonly site: Site;
  readonly steps: readonly RecoveryStep[];
  /** It tells the files of these steps from those of other steps. */
  readonly id: string;
  /** The database needs at least this quota, and the members may have less. */
  readonly quotaBytes: number | undefined;
  /** The members keep their data, and can have more than their copies. */
  readonly keepsServing: boolean;
  /** Also members that keep their data restart for a higher quota. */
  readonly stopsAll: boolean;
  /** The recovery drops keys of the v2 API. */
  readonly savesV2Keys: boolean;
}

/** The template of a StatefulSet names no member, and is the configuration of each. */
export const configOf = ({site}: Plan, {config}: Machine): MemberConfig | undefined =>
  config ?? (site.manager.kind === 'stateful-set' ? site.configs[0] : undefined);

/** A database that fills more of its quota would soon raise the alarm again. */
const FULL_PART = 0.7;
const MIB = 2 ** 20;

/** Without a configuration, the quota is about the size at which the alarm was raised. Undefined: it is large enough. */
function quotaFor({history, configs}: Outage, {databaseBytes}: Recovery): number | undefined {
  const largest = Math.max(...history.map(({survey}) => survey.db?.sizeBytes ?? 0));
  const configured = configs
    .map((config) => Number(settingOf(config, 'quota-backend-bytes')))
    .filter((bytes) => bytes > 0);
  const quota = configured.length > 0 ? Math.min(...configured) : largest;
  if (databaseBytes === undefined || databaseBytes <= FULL_PART * quota) return undefined;
  return Math.ceil((2 * Math.max(quota, databaseBytes)) / MIB) * MIB;
}

export function planOf(outage: Outage, recovery: Recovery): Plan {
  const {site, history, machines} = outage;
  const quotaBytes = quotaFor(outage, recovery);
  const keepsServing = !stopsAll(recovery.steps);
  const stopsForQuota = keepsServing && quotaBytes !== undefined;
  const steps: readonly RecoveryStep[] = stopsForQuota
    ? [{kind: 'stop-and-copy'}, ...recovery.steps.filter(({kind}) => kind !== 'stop')]
    : recovery.steps;
  const examined = machines.map((machine) => examinedVariables(outage, machine));
  return {
    ...{outage, steps, quotaBytes, keepsServing},
    site: {
      ...(history.some((input) => input.hasWalDir) && {wal: {dir: undefined}}),
      ...site,
      // The inputs of a recovery are copies, so their paths say nothing about the members' machines.
      manager: site.manager.kind === 'compose' ? {...site.manager, file: undefined} : site.manager,
      hasAuth: site.hasAuth === true || recovery.contents.hasAuth,
    },
    id: digestText(JSON.stringify([steps, examined, examinedWords(outage)])).slice(0, 6),
    stopsAll: stopsAll(steps),
    savesV2Keys: !keepsServing && (recovery.shown.loss?.v2KeyCount ?? 0) > 0,
  };
}
