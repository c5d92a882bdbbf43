// scenarios/search/frame.ts: what a preset and the user decide about a run, before the generator draws from its tables.
import type {Random} from '../../base/random.ts';
import type {Engine} from '../../history/engine.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {missingRestoreTool} from '../plan/setup-problem.ts';
import type {Order} from './order.ts';
import type {PlanPart, Redrawn} from './recipe.ts';
import type {Mix} from './sample.ts';
import type {Wishes} from './space/configuration.ts';
import type {IntermediaryScene} from './space/intermediaries.ts';
import type {Percents} from './space/odds.ts';
import type {TopicName} from './space/topics.ts';

export interface ListedMix extends Mix {
  readonly topics?: Percents<TopicName>;
  /** Some runs on binaries go through etcd's client or a proxy. */
  readonly hasIntermediaries?: boolean;
  /** In place of drawn situations. It needs an operator. */
  readonly order?: Order | undefined;
  /** The percentage of runs with authentication. */
  readonly usersPercent?: number;
  /** Changes the drawn cluster and steady clients, before the situations are written. */
  readonly adjust?: (plan: Plan) => Plan;
}

/** What is decided before the tables are. */
export interface Frame extends Pick<Wishes, 'releases' | 'hasOperator'>, Pick<IntermediaryScene, 'through'> {
  readonly engine: Engine;
  /** An older release that only stores the first users, leases and keys. */
  readonly origin: string | undefined;
  /** The user has given it. Otherwise a run has a fixed number of situations. */
  readonly hasFixedLength: boolean;
  readonly hasFixedSize: boolean;
  readonly redrawn?: Redrawn | undefined;
  /** How often the run draws from the tables. It has one start and one end. See Recipe. */
  readonly stretchCount?: number | undefined;
}

/** The random numbers for a part of the plan, which a recipe can have drawn anew. */
export const streamsOf =
  ({redrawn}: Frame, random: Random) =>
  (part: PlanPart, name: string = part): Random =>
    random.stream(`${name}${redrawn?.[part] ?? ''}`);

export function canRestore({releases, engine}: Pick<Frame, 'releases' | 'engine'>): boolean {
  if (engine.program === 'model' || engine.clock === 'real') return engine.program === 'model';
  return releases.every(
    (release) =>
      engine.binaries[release]?.flags !== undefined &&
      missingRestoreTool(release, engine.binaries[release]) === undefined,
  );
}
