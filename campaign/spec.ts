// campaign/spec.ts: everything about a campaign as plain JSON, and the runs that follow from it. It has no absolute path and no password, so it can be
// sent to other machines. Guarantee: the shards of one campaign have no run in common, and together they have all.
import {createHash} from 'node:crypto';
import {z} from 'zod';
import {must} from '../base/assert.ts';
import {fingerprintOf} from './fingerprint.ts';

const whole = z.number().int().min(0);

export const SPEC_SCHEMA = z.object({
  id: z.string(),
  /** Version and commit of etcdsim, see codeName(). */
  code: z.string(),
  /** Each seed runs on all of them, in this order. A case has its path from the folder of the command as its name. Without a release: its own. */
  targets: z.array(z.object({scenario: z.string(), release: z.string().optional()})).min(1),
  /** The files of the cases. `hash`: see hashOfFile(). `text`: the contents, if they are data and no code. */
  cases: z.array(z.object({name: z.string(), hash: z.string(), text: z.string().optional()})),
  /** Not empty: all members are real. */
  binaries: z.array(z.object({release: z.string(), hash: z.string()})),
  /** Settings for the scenarios; cases have their own. */
  overrides: z.array(z.object({path: z.string(), value: z.unknown()})),
  plant: z.string().optional(),
  /** Of all shards together. Without `last`, only a limit ends the campaign. */
  seeds: z.object({first: whole, last: whole.optional()}),
  /** `index` counts from 1. */
  shard: z.object({index: whole.min(1), count: whole.min(1)}),
  /** They can change when a campaign is continued. Without `minRuns`: each scenario once. */
  limits: z.object({timeMs: z.number().optional(), stopAfter: whole, minRuns: whole.optional()}),
});

export type CampaignSpec = Readonly<z.infer<typeof SPEC_SCHEMA>>;

/** What identifies a run in a campaign. */
export interface RunKey {
  readonly scenario: string;
  /** As in the targets of the campaign. */
  readonly release?: string | undefined;
  readonly seed: number;
}

/** Equal for all shards of one campaign, and for a campaign that is continued with other limits. */
export const campaignKey = ({shard: _shard, limits: _limits, ...rest}: CampaignSpec): string => fingerprintOf(rest);

/** The scenarios and cases, each once. */
export const scenariosOf = ({targets}: Pick<CampaignSpec, 'targets'>): string[] => [
  ...new Set(targets.map(({scenario}) => scenario)),
];

/** The seeds of an id begin at a multiple of this, plus one. */
const SEEDS_PER_ID = 1_000_000;
const PLACES = 9_000_000_000;

/** Where the seeds of an id begin: at one of nine billion places. */
export function firstSeedOf(id: string): number {
  const place = createHash('sha256').update(id).digest().readUIntBE(0, 6) % PLACES;
  return (place + 1) * SEEDS_PER_ID + 1;
}

/** The runs of one shard, numbered from 0 in the order in which they start. Shard 3/16 has the third seed and every 16th after it. */
export class RunOrder {
  /** Infinity if the seeds have no end. */
  readonly count: number;
  private readonly targets: CampaignSpec['targets'];
  private readonly places: ReadonlyMap<string, number>;
  private readonly first: number;
  private readonly step: number;

  constructor({targets, seeds, shard}: Pick<CampaignSpec, 'targets' | 'seeds' | 'shard'>) {
    this.targets = targets;
    this.places = new Map(targets.map((target, place) => [nameOf(target), place]));
    this.first = seeds.first + shard.index - 1;
    this.step = shard.count;
    const last = seeds.last ?? Number.POSITIVE_INFINITY;
    this.count = Math.max(0, Math.floor((last - this.first) / this.step) + 1) * targets.length;
  }

  at(number: number): RunKey {
    const {length} = this.targets;
    const target = must(this.targets[number % length], 'a campaign has a target');
    return {...target, seed: this.first + Math.floor(number / length) * this.step};
  }

  /** Undefined: it is no run of this shard. */
  numberOf(run: RunKey): number | undefined {
    const place = this.places.get(nameOf(run));
    const round = (run.seed - this.first) / this.step;
    if (place === undefined || !Number.isInteger(round) || round < 0) return undefined;
    const number = round * this.targets.length + place;
    return number < this.count ? number : undefined;
  }
}

const nameOf = ({scenario, release = ''}: Omit<RunKey, 'seed'>): string => `${release} ${scenario}`;
