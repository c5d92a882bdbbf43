// cluster/protocol/generator/features.ts: which features a plan may use, from the release and the size of the cluster.
import {isSince} from '../../../server-core/release/release.ts';
import type {Features} from './arbitraries.ts';

/** In every other seed the servers choose lease ids: see Features.drawnIds. */
export function featuresOf(release: string, memberCount: number, seed: number): Features {
  const since34 = isSince(release, '3.4.0');
  return {
    memberCount,
    learners: since34,
    refusesEmptyRole: since34,
    refusesEmptyOps: isSince(release, '3.2.0'),
    refusesEmptyUser: isSince(release, '3.1.0'),
    drawnIds: seed % 2 === 1,
    largeValues: true,
    compactsItself: false,
  };
}

/**
 * The features that the servers of all these releases survive: a comparison of two releases must not end with a crash
 * of one.
 */
export function commonFeatures(releases: readonly string[], memberCount: number, seed: number): Features {
  const all = releases.map((release) => featuresOf(release, memberCount, seed));
  const everywhere = (has: (features: Features) => boolean): boolean => all.every(has);
  return {
    memberCount,
    learners: everywhere(({learners}) => learners),
    refusesEmptyRole: everywhere(({refusesEmptyRole}) => refusesEmptyRole),
    refusesEmptyOps: everywhere(({refusesEmptyOps}) => refusesEmptyOps),
    refusesEmptyUser: everywhere(({refusesEmptyUser}) => refusesEmptyUser),
    drawnIds: everywhere(({drawnIds}) => drawnIds),
    largeValues: true,
    compactsItself: false,
  };
}
