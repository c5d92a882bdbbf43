// tools/bench/release-costs.ts: what a few actions cost on several releases, for the table in docs/contributors/search.md.
import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import type {Measure} from '../../reports/baseline/cost-summary.ts';
import {costsOf} from '../../runs/baseline/cost/measure.ts';
import {Catalog} from '../../runs/baseline/experiments/actions/catalog.ts';
import {ONE} from '../../runs/baseline/experiments/draft.ts';
import {Lab} from '../../runs/baseline/experiments/lab.ts';
import type {Figure} from './figure.ts';

const RELEASES = ['3.5.16', '3.6.18', '3.7.5'];
const ACTIONS = ['a put', 'a read', 'a read with keys_only', 'a watch from each revision'];
const MEASURES: readonly Measure[] = ['allocatedBytes', 'allocatedObjects', 'syncs', 'messages'];
const LARGE = 2;

/** `folder` has RELEASE/etcd. */
export const releaseCosts = (folder: string): Figure[] =>
  RELEASES.flatMap((release) => {
    const path = join(folder, release, 'etcd');
    const side = {release, build: must(findBuilds([{path, place: path}])[release], 'the folder has its release')};
    const all = new Catalog([side]).at(ONE);
    const actions = ACTIONS.map((name) =>
      must(
        all.find((one) => one.name === name),
        'no such action',
        {name},
      ),
    );
    const parts = {hasSizes: true, hasPeers: true, hasLeak: false};
    const {points} = costsOf(new Lab(side, {hasExemptions: true}), {site: ONE, actions, isChained: false}, 1, parts);
    return points
      .filter(({bulk}) => (bulk?.size ?? LARGE) === LARGE)
      .flatMap(({action, bulk, cost}) =>
        MEASURES.map((unit): Figure => {
          const name = `${release}: ${action.name}, ${bulk === undefined ? '3 members' : 'large'}`;
          return {name, value: cost[unit]?.total ?? 0, unit, better: 'lower'};
        }),
      );
  });
