// scenarios/known-bugs/acts.ts: the known bugs that report their acts (base/act.ts), by id.
import type {ActRules} from './act-rule.ts';
import {AUTH_ACTS} from './acts/auth.ts';
import {CLUSTER_ACTS} from './acts/cluster.ts';
import {ETCD_2_ACTS} from './acts/etcd-2.ts';
import {LEASE_ACTS} from './acts/lease.ts';
import {STORE_ACTS} from './acts/store.ts';
import {WATCH_ACTS} from './acts/watch.ts';

export const ACT_RULES: ActRules = {
  ...AUTH_ACTS,
  ...CLUSTER_ACTS,
  ...ETCD_2_ACTS,
  ...LEASE_ACTS,
  ...STORE_ACTS,
  ...WATCH_ACTS,
};
