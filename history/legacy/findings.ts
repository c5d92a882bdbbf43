// history/legacy/findings.ts: gives the findings of a record of format 1 or 2 their rules and fields, from their sentences, and computes the old signatures.
// Frozen: the patterns are the wording of those formats, and do not follow today's. No other code reads the sentence of a finding.
//
// The lines of old accept files are hashes of sentences, so they match a new run only while its rule has the old wording. If a new wording fails
// runs/results/old-wording.test.ts, do not change the stored hashes: keep the old `say` of that rule in this folder, let finding() store its sentence next to
// the new one, and read that one in oldAcceptedText().
import type {Finding} from '../findings/finding.ts';
import type {Subject} from '../findings/rule.ts';
import type {RuleName} from '../findings/rules.ts';
import {OLD_SENTENCES} from './sentences.ts';

type OldFinding = Omit<Finding, 'rule'>;

/** The same finding with the same text. A sentence that no release had gets the rule `unrecognized`. */
export function typedFinding(old: OldFinding): Finding {
  const rule = ruleOf(old);
  const fields = Object.entries(fieldsOf(old, rule)).filter(([, value]) => value !== undefined);
  return {...Object.fromEntries(fields), ...old, rule};
}

/** These report the rules of linearizability too. */
const SWEEPS = ['serializable-read', 'durability'];

function ruleOf({check, kind, message}: OldFinding): RuleName {
  if (check === 'expectation') return kind === 'unknown' ? 'case-needs-simulation' : 'case-failed';
  const checks = SWEEPS.includes(check) ? [check, 'linearizability'] : [check];
  const rows = checks.flatMap((one) => (Object.hasOwn(OLD_SENTENCES, one) ? (OLD_SENTENCES[one] ?? []) : []));
  const found = rows.find(([, part = '']) => (typeof part === 'string' ? message.includes(part) : part.test(message)));
  return found?.[0] ?? 'unrecognized';
}

const WATCH =
  /^watch (\d+) of client \d+ \((?:all )?keys? .*?, from [^)]*\) (?:of user \S+ |of a client without a user )?(.*)$/s;
/** Where and when a watch broke its guarantee, and how often. */
const PLACE = /( at m\d+)?( \(resumed [^)]*\))?(, at [\d.]+ s)?(; and \d+ more)?$/;
/** What the simulation put before etcd's last message: the name of the fiber and the kind of the error. */
const GOROUTINE = /^[\w /-]+: (panic|\w*Ended|\w*Error): /;
const STEP = /^step \d+ \(([\w-]+).*?\): (?:after [\d.]+ s: )?(?:m\d+ does not list the members: )?/;

function fieldsOf({check, message}: OldFinding, rule: RuleName): Subject & Pick<Finding, 'brief'> {
  const text = (pattern: RegExp) => pattern.exec(message)?.[1];
  const number = (pattern: RegExp) => (pattern.test(message) ? Number(text(pattern)) : undefined);
  if (check === 'expectation') {
    const [, member, release, error] = /^(m\d+) \((\S+)\) exited: (.*)$/s.exec(message) ?? [];
    return {member, release, error};
  }
  return {
    member: /\bm\d+\b/.exec(message.replace(/^step \d+ \(.*?\): /, ''))?.[0],
    watch: number(WATCH),
    lease: text(/\blease ([0-9a-f]{16})/),
    revision: number(/(?:never received .*?|; \S+ ended) at revision (\d+)/),
    appliedIndex: number(/ has applied index (\d+), but does not have it/),
    user: check === 'permission' || check === 'login' ? text(/\bof user (\S+)/) : undefined,
    step: text(STEP),
    error: errorIn(message, check, rule),
    brief: WATCH.exec(message)?.[2]?.replace(PLACE, '') ?? text(/, but the user (had .*?)(?:; and \d+ more)?$/),
  };
}

/** What etcd said when a step failed. */
const STEP_ERRORS: Partial<Record<RuleName, RegExp>> = {
  'step-rejected': /^\w+: (.*)$/s,
  'step-rejected-otherwise': /^was rejected with '(.*)'; expected/s,
  'tool-failed': /^(?:m\d+: )?(.*)$/s,
  'audit-response-lost': / has not arrived: (.*)$/s,
  'audit-stream-ended': / has ended its stream: (.*)$/s,
};

function errorIn(message: string, check: string, rule: RuleName): string | undefined {
  if (check === 'panic') return /exited unexpectedly: (.*)$/s.exec(message)?.[1]?.replace(GOROUTINE, '');
  if (check === 'member-death') return /(?:at cluster version \S+|listed any member): (.*)$/s.exec(message)?.[1];
  const own = STEP_ERRORS[rule];
  if (own !== undefined) return own.exec(message.replace(STEP, ''))?.[1];
  if (check === 'cluster-life') return /(?:\/health with \d+|a linearizable read:) (.*?)(?:; .*)?$/s.exec(message)?.[1];
  return /(?:error was|rejected with|failed with|\) got) "(.*?)"(?: \(\d+ of \d+\)|[,;]| that fits|$)/s.exec(
    message,
  )?.[1];
}

/** The signature of formats 1 and 2: the sentence without names, numbers, keys and times. */
export function oldSignatureOf({check, message}: Pick<Finding, 'check' | 'message'>): string {
  const masked = message
    // How often it happened in that run.
    .replace(/; and \d+ more$/, '')
    .replaceAll(/\b[0-9a-f]{12,16}\b/g, '#')
    .replaceAll(/\([^()]*(\([^()]*\)[^()]*)*\)/g, '(…)')
    .replaceAll(/\bm\d+\b/g, 'member')
    .replaceAll(/\d+/g, '#')
    // Lists of members: which of them is wrong, and its place in the list, differ.
    .replaceAll(/(?:\w* ?http:\/\/\S+ (?:voter|learner)(?:, )?)+/g, '(members)');
  return `${check}: ${masked.slice(0, 160)}`;
}

/** What a line of an old accept file hashes for a finding. */
export const oldAcceptedText = (found: Pick<Finding, 'check' | 'message'>): string =>
  found.check === 'expectation' ? found.message : oldSignatureOf(found);
