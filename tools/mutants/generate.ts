// tools/mutants/generate.ts: `--generate N --seed S`: mutants that are made by rule. Equal seeds give equal lists for the same code, and a longer list
// begins with the shorter one.
import {Random} from '../../base/random.ts';
import {isProductCode, type SourceFile, sourceFiles} from '../source-files.ts';
import type {Defect} from './mutant.ts';
import {type Edit, edited, type Place, placesIn} from './rules.ts';
import {TypedSources} from './typed-sources.ts';

/** A defect that was made by a rule. Its name is its place. */
export interface GeneratedMutant extends Defect {
  /** The folder below server-core/. */
  readonly part: Part;
  readonly rule: string;
  /** Where the change begins in the file, in characters. */
  readonly position: number;
  /** The text that was changed, and what it became. */
  readonly change: string;
}

/** The parts that are changed, and the scenarios whose faults and traffic need them most. */
const SCENARIOS_OF = {
  raft: [
    'audit-members',
    'audit-keys',
    'swarm',
    'leader-churn',
    'rare-elections',
    'rare-faults',
    'partition-leader',
    'grow-with-learners',
    'rolling-upgrade',
  ],
  mvcc: ['audit-keys', 'failpoints', 'audit-watches', 'rare-faults', 'rolling-upgrade'],
  lease: ['audit-leases', 'audit-users', 'rare-elections', 'rare-faults', 'long-leases', 'swarm'],
  auth: ['audit-users', 'swarm'],
  watch: ['audit-watches', 'partition-leader', 'rare-faults', 'swarm'],
  membership: [
    'audit-members',
    'grow-with-learners',
    'rolling-downgrade',
    'skip-minor',
    'rare-setups',
    'rolling-upgrade',
    'disaster-recovery',
    'replace-all-members',
  ],
} as const satisfies Record<string, readonly string[]>;
export type Part = keyof typeof SCENARIOS_OF;
const PARTS = Object.keys(SCENARIOS_OF) as Part[];

/** Files that fewer scenarios need, or other ones: the CPU time of a search is spent on those. The first match counts. */
const SCENARIOS_OF_FILES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^mvcc\/(.*sort.*|range-order|validate|known-fields|compare|execute.*|hash)\.ts$/, ['audit-keys']],
  [/^auth\/(jwt.*|rsa|der|go-duration|token-options|interval-tree|permissions|passwords)\.ts$/, ['audit-users']],
  [/^lease\/(time-heap|promotion|lease-id|lease-bucket)\.ts$/, ['audit-leases']],
  [/^lease\/auth-checks\.ts$/, ['audit-users']],
  [/^watch\/(interval-tree|fragments)\.ts$/, ['audit-watches']],
  [/^membership\/(reconfig-check|conf-change-check|peer-urls)\.ts$/, ['audit-members', 'grow-with-learners']],
  [/^membership\/lower-check\.ts$/, ['skip-minor', 'rolling-downgrade', 'upgrade-then-rollback']],
];

/** Texts, types, switches and metrics; digests, by which the simulation compares members. */
const LEFT_OUT = /(^|[/-])(describe|logging|behaviours|counts|ports|types|digest)\.ts$/;

/** The first `count` mutants of the seed. Fewer if there are not as many places. */
export function generateMutants(count: number, seed: number): GeneratedMutant[] {
  const sources = new TypedSources();
  try {
    const files = new Map(sourceFiles().map((file) => [file.path, file]));
    const random = Random.fromSeed(seed).stream('generated mutants');
    const draws = PARTS.map((part) => drawFrom(part, {files, sources, random: random.stream(part)}));
    const mutants: GeneratedMutant[] = [];
    // The parts take turns, whatever their size.
    for (let turn = 0, empty = 0; mutants.length < count && empty < draws.length; turn++) {
      const next = draws[turn % draws.length]?.next();
      if (next?.done === false) mutants.push(next.value);
      empty = next?.done === false ? 0 : empty + 1;
    }
    return mutants;
  } finally {
    sources.close();
  }
}

interface Drawing {
  readonly files: ReadonlyMap<string, SourceFile>;
  readonly sources: TypedSources;
  readonly random: Random;
}

/** All mutants of a part: first a rule by lot, then one of its places, so that frequent places do not hide rare ones. */
function* drawFrom(part: Part, {files, sources, random}: Drawing): Generator<GeneratedMutant> {
  const byRule = new Map<string, {readonly file: SourceFile; readonly place: Place}[]>();
  for (const [path, file] of files) {
    if (!path.startsWith(`server-core/${part}/`) || !isProductCode(path) || LEFT_OUT.test(path)) continue;
    for (const place of placesIn(sources.read(path))) {
      byRule.set(place.rule, [...(byRule.get(place.rule) ?? []), {file, place}]);
    }
  }
  const used = new Set<string>();
  while (byRule.size > 0) {
    const rule = random.pick([...byRule.keys()]);
    const places = byRule.get(rule) ?? [];
    const [chosen] = places.splice(random.below(places.length), 1);
    if (places.length === 0) byRule.delete(rule);
    if (chosen === undefined) continue;
    const {file, place} = chosen;
    const name = `${file.path.slice('server-core/'.length)}:${lineOf(file.text, place.start)}`;
    if (used.has(name) || !sources.accepts(file.path, edited(file.text, place))) continue;
    used.add(name);
    const replacement = asReplacement(file, place);
    const scenarios = SCENARIOS_OF_FILES.find(([files]) => files.test(replacement.file))?.[1] ?? SCENARIOS_OF[part];
    yield {name, part, rule, position: place.start, scenarios, ...replacement};
  }
}

const lineOf = (text: string, position: number): number => text.slice(0, position).split('\n').length;

/** The edit as whole lines; with as many lines before them as make the text unique. */
function asReplacement(
  {path, text}: SourceFile,
  edit: Edit,
): Pick<GeneratedMutant, 'file' | 'before' | 'after' | 'change'> {
  let start = text.lastIndexOf('\n', edit.start - 1) + 1;
  const end = (text.indexOf('\n', edit.end) + 1 || text.length + 1) - 1;
  while (text.split(text.slice(start, end)).length !== 2) start = text.lastIndexOf('\n', start - 2) + 1;
  return {
    file: path.slice('server-core/'.length),
    before: text.slice(start, end),
    after: text.slice(start, edit.start) + edit.text + text.slice(edit.end, end),
    change: changeOf(text, edit),
  };
}

const LENGTH_MAX = 60;
/** Characters before the first difference that are shown of a long text. */
const LEAD = 20;

/** The change in one line. */
function changeOf(text: string, {start, end, text: inserted}: Edit): string {
  const [old, now] = [text.slice(start, end), inserted].map((code) => code.replaceAll(/\s+/g, ' ').trim()) as [
    string,
    string,
  ];
  if (now === '' || now === '{}') return `without: ${shortened(old, 0)}`;
  if (old === '') return `new: ${now}`;
  let same = 0;
  while (old[same] === now[same] && same < old.length) same++;
  const from = Math.max(old.length, now.length) > LENGTH_MAX ? Math.max(0, same - LEAD) : 0;
  return `${shortened(old, from)} becomes ${shortened(now, from)}`;
}

const shortened = (code: string, from: number): string =>
  (from > 0 ? '…' : '') + code.slice(from, from + LENGTH_MAX) + (code.length > from + LENGTH_MAX ? '…' : '');
