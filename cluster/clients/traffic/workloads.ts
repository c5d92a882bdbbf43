// cluster/clients/traffic/workloads.ts: the programs of all workloads.
import type {WorkloadName} from './traffic-schema.ts';
import type {WorkloadProgram} from './workload.ts';
import {busyStream} from './workloads/busy-stream.ts';
import {carelessClient} from './workloads/careless.ts';
import {compactor} from './workloads/compactor.ts';
import {futureWatcher} from './workloads/future-watcher.ts';
import {informer} from './workloads/informer.ts';
import {kvOptionsUser} from './workloads/kv-options.ts';
import {largeWriter} from './workloads/large-writer.ts';
import {leaseCrowd} from './workloads/lease-crowd.ts';
import {leaseHolder} from './workloads/lease-holder.ts';
import {leaseReader} from './workloads/lease-reader.ts';
import {locker} from './workloads/locker.ts';
import {longLeaseHolder} from './workloads/long-lease-holder.ts';
import {maintainer} from './workloads/maintainer.ts';
import {memberUpdater} from './workloads/member-updater.ts';
import {quotaFiller} from './workloads/quota-filler.ts';
import {randomCaller} from './workloads/random-caller.ts';
import {user} from './workloads/users.ts';
import {v2User} from './workloads/v2-user.ts';
import {watchCrowd} from './workloads/watch-crowd.ts';

export const PROGRAMS: Readonly<Record<WorkloadName, WorkloadProgram>> = {
  compactors: compactor,
  leaseHolders: leaseHolder,
  lockers: locker,
  users: user,
  informers: informer,
  kvOptionUsers: kvOptionsUser,
  maintainers: maintainer,
  quotaFillers: quotaFiller,
  watchCrowds: watchCrowd,
  busyStreams: busyStream,
  carelessClients: carelessClient,
  longLeaseHolders: longLeaseHolder,
  leaseCrowds: leaseCrowd,
  largeWriters: largeWriter,
  v2Users: v2User,
  memberUpdaters: memberUpdater,
  futureWatchers: futureWatcher,
  leaseReaders: leaseReader,
  randomCallers: randomCaller,
};
