// tools/interface/outputs.ts: the part of the interface that only runs show: the fields of each JSON output, and values
// that options accept. The runs use the stored files in inputs/ and the case of a known bug, so that their fields do
// not depend on what a seed draws.
import {readFileSync} from 'node:fs';
import type {Entry, Sections} from './list.ts';

/**
 * Runs etcdsim in a folder with the files of inputs/, and returns what it printed. Throws for invalid arguments and for
 * a failure of etcdsim.
 */
export type Etcdsim = (args: readonly string[]) => Promise<string>;

export interface Probe {
  /** The arguments, separated by spaces. They are also the title of the section. */
  readonly line: string;
  /** Files that the command writes, each with a section of its own. Of a .jsonl file, the last line is the document. */
  readonly files?: readonly string[];
  /** The values of this field, in a list, are names that users type. */
  readonly names?: string;
}

const lines = (...all: readonly string[]): Probe[] => all.map((line) => ({line}));
const HISTORIES = ['fresh', 'promoted-learner', 'replaced-member', 'restored', 'forced-new', 'came-from:3.4.23'];
const SHARD = 'campaign BUG --release 3.5.16 --seeds 1..2 --json --shard';
const UPGRADE = 'upgrade --from 3.5.16 --use plain --json';

/**
 * The files of real etcd 3.5.16 after an outage. The backup is oldest, and m3 stopped three writes before the others.
 * The meta pages of m2's database were overwritten, and its log ends with the start that failed because of that.
 */
const OUTAGE = [
  'recover m1.tar.gz m3.tar.gz backup.db.gz --json',
  'recover m2.tar.gz m3.tar.gz --json',
  'recover m3.tar.gz --json',
  'diagnose m2.log.gz --json',
];

/** In order: later ones read what earlier ones wrote. */
export const PROBES: readonly Probe[] = [
  {line: 'scenarios --json', names: 'name'},
  ...lines('scenarios show healthy --json'),
  ...HISTORIES.map((name) => ({line: `scenarios show rolling-upgrade --path 3.5.16,3.6.14 --cluster-history ${name}`})),
  {line: 'known-bugs --json', names: 'id'},
  ...lines(
    'known-bugs show 18667 --json',
    'known-bugs find 18667 --json',
    'known-bugs find 18667 --seeds 1..2 --json',
    'known-bugs verify 18667 --releases 3.6.0,3.7.0 --json',
    'run --plan plan.json --seed 1 --out one --json',
    'run --plan plan.json --seeds 1..2 --digests --json',
    'run healthy --seeds 1..2 --for 1s --members 1 --guided --json',
  ),
  {line: 'run --plan plan.json --seeds 1..2 --out many', files: ['many/results.jsonl']},
  {line: 'run BUG --release 3.5.16 --seeds 1..2 --no-explain --out failed', files: ['failed/results.jsonl']},
  ...lines(
    'replay one/healthy-1/run.json --json',
    'check one/healthy-1/run.json --format etcdsim --model etcd --json',
    'check jepsen.txt --format jepsen --model register --json',
    'check kv.txt --format porcupine-kv --model kv',
    'check kv.txt --format auto --model kv-whole',
    'known-bugs cause failed/txn-future-revision-18667-1/run.json --json',
    'explain failed/txn-future-revision-18667-1/run.json --json',
    'bisect put.case.yaml --releases 3.5.16 --json',
    'compare --rules --json',
    'data-dir export one/healthy-1/run.json killed --crash kill',
    'data-dir export one/healthy-1/run.json power --crash power',
    'run --plan plan.json --seed 1 --members 1 --out single',
    'data-dir export single/healthy-1/run.json data',
    'data-dir inspect data --json',
    'data-dir import data --json',
    `${UPGRADE} --to 3.5.33 --members 1 --cluster-history fresh --by in-place --steps`,
    `${UPGRADE} --to 3.6.4 --members 3 --cluster-history promoted-learner`,
    'upgrade --from 3.5.16 --to 3.5.33 --data-dir data --json',
    ...OUTAGE,
    `${SHARD} 1/2 --out shard-1`,
    `${SHARD} 2/2 --out shard-2`,
  ),
  {
    line: 'campaign merge shard-1 shard-2 --min-runs 2 --out merged --json',
    files: ['merged/results.jsonl', 'merged/campaign.json'],
  },
  // The state has the cause of the merge, which this release resolves.
  {line: 'campaign BUG --release 3.7.0 --seeds 1..1 --out night --json', files: ['night/results.jsonl']},
  {line: 'serve --members 1 --release 3.5.16 --json -- node ask-api.mjs', files: ['api.json']},
];

/** `ETCD/` is the folder with real releases. They follow PROBES. */
export const REAL_PROBES: readonly Probe[] = lines(
  'compare --real-time ETCD/3.5.16 --seed 1 --ops 20 --json',
  'run put.case.yaml --real-time 3.5.16=ETCD/3.5.16 --compare --json',
  'run --plan plan.json --seed 1 --real-time 3.5.16=ETCD/3.5.16 --compare --json',
);

/** Their content is in a schema, or has keys and kinds that differ from run to run. */
const NOT_ENTERED = new Set(
  'marks explanations flags operations timeline watches calls leases applied events finalStates faults drawn linearizations'.split(
    ' ',
  ),
);

/** The titles of the sections that a probe fills with fields. */
export const titlesOf = ({line, files = []}: Probe): string[] => [
  ...(line.includes('--json') ? [line] : []),
  ...files.map((file) => `${file}, after ${line}`),
];

/** The entries of one probe. */
export async function outputOf(probe: Probe, etcdsim: Etcdsim): Promise<Sections> {
  const {line, files = [], names} = probe;
  const printed = await etcdsim(line.split(' '));
  const documents = [...(line.includes('--json') ? [printedDocument(printed)] : []), ...files.map(documentIn)];
  if (documents.length === 0) return new Map([['accepted values', [['etcdsim', line]]]]);
  const values: Entry[] =
    names === undefined
      ? []
      : JSON.parse(printed).map((one: Record<string, string>) => [`values of ${names}`, one[names]]);
  return new Map(titlesOf(probe).map((title, at) => [title, [...fieldsOf(documents[at], '$', ''), ...values]]));
}

/** `serve` prints several documents, one in each line. They become the fields of one, named by their `kind`. */
function printedDocument(text: string): unknown {
  if (!text.includes('}\n{')) return JSON.parse(text);
  const documents: {readonly kind: string}[] = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return Object.fromEntries(documents.map((one) => [one.kind, one]));
}

function documentIn(file: string): unknown {
  const text = readFileSync(file, 'utf8').trim();
  return JSON.parse(file.endsWith('.jsonl') ? text.slice(text.lastIndexOf('\n') + 1) : text);
}

/** null says nothing about the type that a field has otherwise, so it is no entry. */
export function fieldsOf(value: unknown, owner: string, name: string): Entry[] {
  if (value === null) return [];
  const own: Entry = [owner, `${name} ${Array.isArray(value) ? 'array' : typeof value}`.trim()];
  if (typeof value !== 'object' || NOT_ENTERED.has(name)) return [own];
  if (Array.isArray(value)) return [own, ...value.flatMap((one) => fieldsOf(one, owner, `${name}[]`))];
  // A whole plan is in its schema; which of its settings appear depends on the seed.
  if ('planVersion' in value) return [own];
  const inner = name === '' ? owner : `${owner}${name.startsWith('[') ? '' : '.'}${name}`;
  return [
    own,
    ...Object.entries(value).flatMap(([key, one]) => fieldsOf(one, inner, /^[a-z]\w*$/i.test(key) ? key : '*')),
  ];
}
