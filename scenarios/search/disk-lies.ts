// scenarios/search/disk-lies.ts: plans with disks that lie: calls succeed, but sectors are lost, torn, misdirected or changed, or the fsync of a
// directory does nothing. sim/fault-atlas.ts decides which disks. Then their machines lose power, so that the members read what is there.
//
// Only the WAL and raft's snapshots are damaged. Their records have checksums, and a voter that cannot use them is one voter less. The
// database has none for its pages of keys (bbolt: page.go; only meta.sum64 exists), so a member with a damaged one may return wrong answers:
// docs/disk-faults.md.
//
// A member that has lost the end of its WAL starts without noticing it (etcd: wal.Repair takes it for a write that a crash has cut off), and
// forgets votes and entries that others count on. Raft rules this out: "cannot safely rejoin the cluster with its prior identity" (thesis,
// 3.8). So the power stays off until the others have elected a leader and all have every acknowledged entry. No other fault disturbs them.

import * as fc from 'fast-check';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/control/faults/fault-schema.ts';
import type {SectorDamage} from '../../cluster/control/faults/file-roles.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {AtlasMode} from '../../sim/fault-atlas.ts';
import {FaultAtlas} from '../../sim/fault-atlas.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {initialNames} from '../plan/plan-schema.ts';
import type {Scenario} from '../scenario.ts';
import {scenario} from '../scenario.ts';
import type {Named} from './draw.ts';
import {between, planArbitrary} from './draw.ts';

type Role = 'wal' | 'snap';

/** From when on disks lie. */
const LIES_FROM_US = 2 * SECOND_US;
const LIES_US_MAX = 6 * SECOND_US;
/** The others need this time to elect a leader and to catch up. */
const DARK_US = 8 * SECOND_US;

/** When the damaged members have started again, or have exited for good. */
export const REVEALED_US = LIES_FROM_US + LIES_US_MAX + DARK_US + 2 * SECOND_US;

/** What one disk does to one kind of file. */
interface Lie {
  readonly damage: SectorDamage | 'ignored-directory-fsync';
  /** One sector in this number. */
  readonly oneIn: number;
}

export interface LyingPlans extends Named {
  readonly mode: AtlasMode;
  readonly roles: readonly Role[];
  readonly memberCounts: readonly number[];
  readonly damages: readonly Lie['damage'][];
  /** Adds what belongs to the plan. `damaged`: members whose disks lie. */
  readonly finish: (plan: Plan, damaged: readonly string[]) => Plan;
}

/** A scenario with disks that lie for some seconds and then lose power. */
export function lyingDiskScenario({mode, roles, memberCounts, damages, finish, ...named}: LyingPlans): Scenario {
  const lie: fc.Arbitrary<Lie> = fc.record({
    damage: fc.constantFrom(...damages),
    oneIn: fc.constantFrom(1, 1, 3, 20, 100),
  });
  const faults = fc.constant<Fault[]>([]);
  return scenario({
    ...named,
    plansFor: (choice) => {
      if (choice.release !== undefined && minorOf(choice.release) === '0.4')
        throw new InputError(
          `--release: ${named.name} damages the WAL, which etcd 0.4 does not have; use 2.0 or newer`,
        );
      return fc
        .record({
          plan: planArbitrary({scenario: named.name, memberCounts, safetyUs: REVEALED_US, faults}, choice),
          atlasSeed: fc.nat(),
          lies: fc.record({wal: lie, snap: lie}),
          liesUs: between(SECOND_US, LIES_US_MAX),
          // Faults of reads need a disk that still lies when its member starts again.
          outlastsCut: fc.boolean(),
        })
        .map(({plan, atlasSeed, lies, liesUs, outlastsCut}) => {
          const {atlas, damaged} = drawAtlas(Random.fromSeed(atlasSeed), initialNames(plan), {roles, mode});
          const durationUs = liesUs + (outlastsCut ? DARK_US + SECOND_US : 0);
          const lying = roles.flatMap((role) => faultsOf(atlas.damageable(role), role, lies[role], durationUs));
          const off: Fault = {
            kind: 'power-off',
            atUs: LIES_FROM_US + liesUs,
            durationUs: DARK_US,
            target: {who: 'named', names: [...damaged]},
          };
          return finish({...plan, faults: [...lying, off]}, damaged);
        });
    },
  });
}

/** An atlas with at least one member whose disk may lie, and these members. */
function drawAtlas(random: Random, members: readonly string[], {roles, mode}: Pick<LyingPlans, 'roles' | 'mode'>) {
  for (;;) {
    const atlas = new FaultAtlas({random, members, roles, mode});
    const damaged = atlas.members.filter((member) => roles.some((role) => atlas.allows(member, role)));
    if (damaged.length > 0) return {atlas, damaged};
  }
}

function faultsOf(names: readonly string[], file: Role, {damage, oneIn}: Lie, durationUs: number): Fault[] {
  if (names.length === 0) return [];
  const target: Target = {who: 'named', names: [...names]};
  const lasting = {atUs: LIES_FROM_US, durationUs, target};
  if (damage === 'ignored-directory-fsync') return [{kind: damage, ...lasting}];
  return [{kind: 'bad-sectors', ...lasting, file, damage, oneIn}];
}
