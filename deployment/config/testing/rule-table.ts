// deployment/config/testing/rule-table.ts: what releases do with one setting of each form. Real binaries of all these releases agree.
import type {MemberConfig} from '../member-config.ts';
import {configOf} from './samples.ts';

export const TABLE_RELEASES = ['3.3.25', '3.4.23', '3.5.16', '3.6.14', '3.7.1'] as const;

export interface Given {
  readonly flags?: string;
  readonly variable?: string;
  readonly keys?: string;
}

/** A letter for each release: the setting is taken (t), rejected (r), warned about (w) or ignored silently (i). */
export const RULE_TABLE: readonly (readonly [Given, string])[] = [
  [{flags: '--enable-v2'}, 'tttrr'],
  [{variable: 'ETCD_ENABLE_V2=true'}, 'tttww'],
  [{variable: 'ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True'}, 'ttttw'],
  [{variable: 'ETCD_V2_DEPRECATION=not-yet'}, 'wwtrr'],
  [{variable: 'ETCD_MAX_WALS=3', flags: '--max-wals=4'}, 'wrrrr'],
  [{variable: 'ETCD_MAX_WALS=x', keys: 'max-wals: 3'}, 'iiiii'],
  [{flags: '--enable-v2', keys: 'max-wals: 3'}, 'iiirr'],
  [{keys: 'experimental-initial-corrupt-check: yes'}, 'tttti'],
  [{keys: 'v2-deprecation: not-yet'}, 'iitii'],
  [{keys: 'logger: capnslog'}, 'itrrr'],
  [{keys: 'log-output: default'}, 'triii'],
  [{keys: 'proxy: off'}, 'rrrii'],
  [{keys: 'watch-progress-notify-interval: 5s'}, 'iiirr'],
  [{keys: 'auto-compaction-retention: 8'}, 'rrrrr'],
  [{keys: 'auto-compaction-retention: "8"'}, 'iiitt'],
  [{keys: 'auto-compaction-retention: 1h'}, 'rrrtt'],
  [{keys: 'auto-compaction-mode: ""'}, 'tttrr'],
  [{flags: '--heartbeat-interval=500'}, 'rrrrr'],
  [{variable: 'ETCD_HEARTBEAT_INTERVAL=50', flags: '--election-timeout=249'}, 'rrrrr'],
  [{variable: 'ETCD_HEARTBEAT_INTERVAL=50', flags: '--election-timeout=250'}, 'ttttt'],
  [{keys: 'election-timeout: 50001'}, 'rrrrr'],
  [{variable: 'ETCD_HEARTBEAT_INTERVAL=0'}, 'rrrrr'],
  [{variable: 'ETCD_LOG_LEVEL=verbose'}, 'wrrrr'],
  [{variable: 'ETCD_LOG_LEVEL=INFO'}, 'wrttt'],
  [{variable: 'ETCD_LOG_LEVEL=warning'}, 'wrrrt'],
  [{variable: 'ETCD_LOG_FORMAT=text'}, 'wwwrr'],
  [{flags: '--initial-cluster-state=old'}, 'rrrrr'],
  [{keys: 'cert-file: none'}, 'iiiii'],
];

export const configFor = ({flags = '', variable = '', keys}: Given): MemberConfig =>
  configOf({
    command: `${variable} etcd ${flags} ${keys === undefined ? '' : '--config-file=keys'}\n`,
    ...(keys === undefined ? {} : {keys: `data-dir: d\n${keys}\n`}),
  });
