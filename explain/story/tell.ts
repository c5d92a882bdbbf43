// explain/story/tell.ts: makes the document of a failure (reports/story/story.ts) from the run that shows it.

import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {componentOf} from '../../history/findings/component.ts';
import {isRaceOfProgram} from '../../history/findings/data-race.ts';
import {isSeenThrough} from '../../history/findings/independent.ts';
import {severityOf} from '../../history/findings/severity.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {type Guarantee, guaranteeOf, type Headline, headline, withProgram} from '../../reports/guarantees.ts';
import type {Cause, Story, Text} from '../../reports/story/story.ts';
import type {Needed} from '../cause/needs.ts';
import {needsText} from '../cause/needs.ts';
import {type ActionList, actionList} from './actions/action-list.ts';
import {appliedTwice} from './causality/applied-twice.ts';
import {shortened} from './causality/phrases.ts';
import {subjectOf} from './causality/subject.ts';
import {conditionsOf} from './conditions.ts';
import {eventsOf, startFailure} from './events.ts';
import {lastLinesOf} from './last-lines.ts';
import {leadOf} from './lead.ts';
import {isOutdated, lostWriteIn} from './lost-write.ts';
import {pictureOf} from './picture.ts';
import {programStory} from './program-story.ts';
import {sayingOf} from './saying.ts';
import type {Seen} from './seen.ts';
import {sentRequests, timesAside} from './sent-requests.ts';

/** What the run alone does not say. */
export interface Told extends Pick<Story, 'cause' | 'variants' | 'harmsClients' | 'original' | 'small'> {
  readonly originalRun: RunRecord;
  /** The command that makes the original run again. */
  readonly command: string;
  /** In place of the title that the check gives. */
  readonly title?: Headline | undefined;
  /** Becomes a part of the title. */
  readonly needed: Needed;
  /** See Lead. */
  readonly variations?: string | undefined;
  /** Of the small run. Absent: the story has no list of actions. */
  readonly transcript?: Transcript | undefined;
}

/** `seen`: the small run. */
export function storyOf(found: Seen, told: Told): Story {
  const {originalRun, command, title: given, needed, transcript, variations, ...rest} = told;
  if (found.finding.check === 'program')
    return programStory(found.record, found.finding, {...rest, originalRun, command});
  const seen = {...found, finding: asLostWrite(found)};
  const {record, finding} = seen;
  // The requests of steady clients remain because they cannot be removed one by one, and a known cause shows which of them matter.
  const isNoise =
    ['known-bug', 'defect'].includes(rest.cause.kind) && rest.small.requests === undefined && !isCasePlan(record.plan);
  const known = transcript && {sent: sentRequests(record, transcript), asideUs: timesAside(transcript)};
  const events = eventsOf({...found, bugIds: changesOf(rest.cause), ...known}, transcript !== undefined && !isNoise);
  const actions = transcript && actionList(found, transcript);
  const failedStart = startFailure(record, finding);
  const broken = failedStart === undefined ? brokenGuarantee(found) : {...headline(failedStart), ...UPGRADE};
  const {title, emphasis} = given ?? broken;
  const {rule, source} = broken;
  const isMinimal = rest.small.trials > 0 && rest.small.isUnfinished !== true;
  const conditions = conditionsOf(record.timeline, subjectOf(found).untilUs, needed, isMinimal);
  const {scenario, seed, releases, codeVersion, digest} = originalRun;
  return {
    ...rest,
    title: `${title}${needsText(record, needed, {namesReleases: given === undefined && failedStart !== undefined})}`,
    emphasis,
    why: whyOf(rest.cause, found),
    run: {scenario, seed, releases, command, codeVersion, digest},
    severity: severityOf(found.finding),
    component: componentOf(found.finding),
    lead: {
      ...leadOf(found, transcript),
      ...(conditions !== undefined && {conditions}),
      ...(variations !== undefined && {variations}),
    },
    events,
    ...(actions && {actions: actions.lines, timedActions: actions.timed, small: counted(rest.small, actions)}),
    lastLines: lastLinesOf(found),
    guarantee: {text: rule, source, check: found.finding.check},
    ...(isRaceOfProgram(finding, record) && {isInProgram: true}),
    picture: pictureOf(seen, events),
  };
}

/** A size that counts requests has those of the list. */
const counted = (size: Story['small'], {requestCount}: ActionList): Story['small'] =>
  size.requests === undefined ? size : {...size, requests: requestCount};

/** The changes of the ledger whose absence is the cause. */
function changesOf(cause: Cause): readonly string[] {
  if (cause.kind === 'later-release') return cause.change === undefined ? [] : [cause.change.id];
  return cause.kind === 'known-bug' ? cause.ids : [];
}

const UPGRADE = {
  rule: 'a healthy cluster can change its release in the documented way, one member at a time',
  source: 'etcd documentation, "Upgrading etcd clusters"',
};

const ONCE = {rule: 'each request takes effect once', source: 'etcd documentation, "KV API guarantees"'};

/** What the events of the story show. That can be more than the one symptom that the check has found. */
export function brokenGuarantee(found: Seen): Omit<Guarantee, 'isForClients'> {
  const {record} = found;
  const program = isSeenThrough(found.finding) ? found.finding.program : undefined;
  if (appliedTwice(found, subjectOf(found)) !== undefined)
    return {...headline(withProgram('A write was applied *twice*', program)), ...ONCE};
  const finding = asLostWrite(found);
  if (finding.check === 'durability' && lostWriteIn(record, found.finding) !== undefined)
    return guaranteeOf({check: 'durability', rule: 'write-lost-at-end', program});
  const isOld = record.operations.some((one) => one.id === finding.operations?.[0] && isOutdated(one, record));
  return guaranteeOf(finding.check === 'linearizability' && isOld ? {...finding, rule: 'stale-read'} : finding);
}

/** A lost write is explained as one, whichever check noticed it. */
function asLostWrite({record, finding}: Seen): Seen['finding'] {
  const lost = lostWriteIn(record, finding);
  if (lost === undefined) return finding;
  // A compacted deletion leaves nothing in the store, so a lower revision does not show that data is lost.
  const isCompacted =
    record.calls?.some(({method}) => method === 'KV/Compact') === true &&
    record.operations.findLast(({request}) => request.kind !== 'range')?.request.kind === 'delete-range';
  if (isCompacted && finding.rule === 'write-lost-at-end')
    return {...finding, check: 'revision-monotonic', atUs: record.statistics.simulatedUs};
  return {...finding, check: 'durability', operations: [lost.write.id, ...(finding.operations ?? [])]};
}

function whyOf(cause: Cause, {finding, steps}: Seen): Text {
  if (cause.kind === 'defect') return [`Deliberate defect: ${cause.summary}.`];
  // Without a proof, the words of a known bug could describe another failure than this one.
  const isProven = cause.certainty === 'proven';
  if (isProven && cause.kind === 'later-release' && cause.change !== undefined) return [cause.change.what];
  return isProven && cause.kind === 'known-bug' ? [`${cause.title}.`] : shortened([sayingOf(finding)], steps);
}
