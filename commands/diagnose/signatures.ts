// commands/diagnose/signatures.ts: the phrases that each cause leaves in a log. `npm run tool -- log-signatures` takes them from runs.
import {fileURLToPath} from 'node:url';
import {readText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';
import {READY} from '../../deployment/examination/logs/events.ts';
import type {Condition} from './situation.ts';
import type {Reported, Trouble} from './trouble.ts';
import {TROUBLES} from './troubles.ts';

export const SIGNATURES_FILE = fileURLToPath(new URL('scenarios/log-signatures.json', ROOT));

/** Parts of lines without a number, name or path, in lower case. */
export interface Signature {
  /** From the reason for an exit. */
  readonly fatal: readonly string[];
  /** From other warnings and errors. No healthy cluster has printed them, or the fatal ones. */
  readonly other: readonly string[];
  /** Further errors that clients receive. They count only in a client's line, or in a message that the user has singled out, because healthy members can log them. */
  readonly received: readonly string[];
  /** Of a bug that shows only after an upgrade: the minor release that exits. */
  readonly exitsOn?: string | undefined;
}

/** By id. */
export interface Signatures {
  readonly troubles: Readonly<Record<string, Signature>>;
  readonly bugs: Readonly<Record<string, Signature>>;
}

export const readSignatures = (): Signatures => JSON.parse(readText(SIGNATURES_FILE)) as Signatures;

export const NO_SIGNATURE: Signature = {fatal: [], other: [], received: []};

interface BugTraits extends Pick<Trouble, 'reported' | 'shownBy' | 'leadsTo'> {
  /** The state of the cluster that is its occasion. */
  readonly arisesIn?: Condition;
}

const IN_UPGRADE: BugTraits = {arisesIn: 'mixed-minors'};
// etcd: etcdserver/version/downgrade.go, membership/cluster.go.
const IN_DOWNGRADE: BugTraits = {
  arisesIn: 'downgrade',
  reported: {context: ['cluster is downgrading to target version', 'the server is ready to downgrade']},
};

/** By id: what the reports of bugs say, beyond the exits and errors of their cases. */
export const BUG_TRAITS: Readonly<Record<string, BugTraits>> = {
  12988: {arisesIn: 'skipped-minor'},
  13766: {shownBy: ['diverged', 'corrupt-alarm'], leadsTo: ['members-differ']},
  14009: {reported: {context: ['forcing restart member', 'forcing restart of member']}, leadsTo: ['members-differ']},
  14355: {leadsTo: ['members-differ'], arisesIn: 'diverged'},
  20494: {reported: {decisive: [['missing confstate information', 'failed to update storage version']]}},
  20809: {reported: {context: ['--enable-v2=true', '"--enable-v2",']}},
  22376: {leadsTo: ['members-differ']},
  'auth-status-in-3.4': IN_UPGRADE,
  'downgrade-too-early': IN_DOWNGRADE,
  'join-during-downgrade': IN_DOWNGRADE,
  'learner-in-3.3': IN_UPGRADE,
  'lease-checkpoint-in-3.3': IN_UPGRADE,
  'tokens-of-two-releases': IN_UPGRADE,
  'v2-entries-in-3.7': {arisesIn: 'skipped-minor'},
};

export const phrasesOf = ({fatal, other, received}: Signature): string[] => [...fatal, ...other, ...received];

function reportedPhrases(reported: Reported = {}): string[] {
  const {decisive, decisiveInContext, other, weak, stuck, until, exceptLog, context} = reported;
  return [decisive, decisiveInContext, other, weak, stuck, until, exceptLog, context].flatMap((list = []) =>
    list.map((one) => (typeof one === 'string' ? one : one[0])),
  );
}

export const allPhrases = ({troubles, bugs}: Signatures): string[] => [
  ...new Set([
    READY,
    ...[...Object.values(troubles), ...Object.values(bugs)].flatMap(phrasesOf),
    ...[...TROUBLES.values(), ...Object.values(BUG_TRAITS)].flatMap(({reported}) => reportedPhrases(reported)),
  ]),
];
