// cli/diagnose/diagnosis.ts: the answer of `etcdsim diagnose`, as data and as text.
import {must} from '../../base/assert.ts';
import {printable} from '../../base/printable.ts';
import type {FittingCause} from '../../commands/diagnose/rank.ts';
import {canRunOn, TROUBLES} from '../../commands/diagnose/troubles.ts';
import type {SeenLine} from '../../deployment/examination/logs/entry.ts';
import type {Evidence} from '../../deployment/examination/logs/evidence.ts';
import type {MemberStory} from '../../deployment/examination/logs/story.ts';
import {counted, grouped, listed} from '../../reports/format.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isReleased, newestOf, releaseOfMinorBefore, SIMULATED} from '../../server-core/release/released.ts';
import {field} from '../output/field.ts';
import {programName} from '../program-name.ts';
import {storyLines, wrapped} from './story-lines.ts';

interface NamedCause extends FittingCause {
  readonly title: string;
  /** How to tell it from the others. */
  readonly check: string;
  readonly remedy: string;
  /** Empty if no run provokes it. */
  readonly reproduce: string;
  /** Of a bug. */
  readonly releases?: string;
}

interface Diagnosis {
  readonly releases: readonly string[];
  readonly lineCount: number;
  /** The most likely one first. */
  readonly causes: readonly NamedCause[];
  readonly stories: readonly MemberStory[];
}

function named(cause: FittingCause, releases: readonly string[]): NamedCause {
  const {kind, id} = cause;
  if (kind === 'bug') {
    const bug = must(KNOWN_BUGS.get(id), 'a signature has its bug', {id});
    const reproduce = `${programName()} known-bugs find ${id}`;
    return {...cause, title: bug.title, releases: bug.releases, check: bug.affects, remedy: bug.workaround, reproduce};
  }
  const trouble = must(TROUBLES.get(id), 'a signature has its cause', {id});
  const {title, provocations, needsOlder} = trouble;
  const {check = trouble.check, remedy = trouble.remedy} = cause;
  if (provocations === undefined) return {...cause, title, check, remedy, reproduce: ''};
  const canRun = (release: string): boolean =>
    isReleased(release) && provocations.some((one) => canRunOn(one, release));
  const release = [...[...SIMULATED.values()].flat(), ...releases].findLast(canRun) ?? newestOf();
  const binaries = [...(needsOlder === true ? [releaseOfMinorBefore(release)] : []), release];
  const reproduce = `${programName()} diagnose --reproduce ${id}${binaries.map((one) => ` --binary ${one}`).join('')}`;
  return {...cause, title, check, remedy, reproduce};
}

export const diagnosisOf = ({releases, lineCount, stories}: Evidence, causes: readonly FittingCause[]): Diagnosis => ({
  releases,
  lineCount,
  causes: causes.map((cause) => named(cause, releases)),
  stories,
});

function alikeText(ids: readonly string[]): string {
  const bugs = ids.map((id) => `${id} (${must(KNOWN_BUGS.get(id), 'a signature has its bug', {id}).releases})`);
  return `Without any such mistake or damage, etcd exits with the same words in the known ${bugs.length === 1 ? 'bug' : 'bugs'} ${listed(bugs)}. Compare your release first, above all if several members have failed alike.`;
}

function causeLines(
  {kind, id, certainty, title, lines, releases, check, remedy, reproduce, follows, alike}: NamedCause,
  i: number,
  all: readonly NamedCause[],
): string[] {
  const shown = lines.map(({source, number, count, text}) =>
    printable(
      `  ${source}${number === 0 ? '' : `:${number}`}${count === 1 ? '' : ` (${grouped(count)} times)`}: ${text}`,
    ),
  );
  return [
    '',
    ...wrapped(
      `${certainty === 'likely' ? 'Likely' : 'Possibly'}${kind === 'bug' ? ` the known bug ${id}` : ''}: ${title}`,
      `${i + 1}. `,
    ),
    ...shown,
    ...(releases === undefined ? [] : field('releases', releases)),
    ...(follows === undefined
      ? []
      : field(
          'follows',
          `It can be a consequence of ${all.findIndex((one) => one.id === follows) + 1}, so begin there.`,
        )),
    ...field('to tell', check),
    ...(alike === undefined ? [] : field('or a bug', alikeText(alike))),
    ...field('what to do', remedy),
    ...(reproduce === '' ? [] : [`reproduce   ${reproduce}`]),
  ];
}

/** The top of a stack follows its panic at once. */
const STACK_DISTANCE_MAX = 12;
const STACK = /goroutine \d+ \[|\.go:\d+ \+0x|\.\(\*\w+\)\./;

/** The place of the last exit, if no cause has the line of any. */
function unexplainedExit(stories: readonly MemberStory[], causes: readonly NamedCause[]): string | undefined {
  const placesOf = ({source, number, text}: SeenLine): string[] =>
    Array.from({length: STACK.test(text) ? STACK_DISTANCE_MAX : 1}, (_, back) => `${source}:${number - back}`);
  const explained = new Set(causes.flatMap(({lines}) => lines.flatMap(placesOf)));
  const exitsOf = ({source, processes}: MemberStory): string[] =>
    processes.flatMap(({end}) => (end?.how === 'fatal' || end?.how === 'panic' ? `${source}:${end.number}` : []));
  // Members that exit alike share the one line that is shown.
  const exits = stories.flatMap(exitsOf);
  return exits.some((place) => explained.has(place)) ? undefined : exits.at(-1);
}

export function diagnosisLines({releases, lineCount, causes, stories}: Diagnosis): string[] {
  const release =
    releases.length === 0 ? 'The release is not shown; add --release to rule out bugs.' : `etcd ${listed(releases)}.`;
  const read = [...wrapped(`Read ${counted(lineCount, 'line')}. ${release}`), ...storyLines(stories)];
  const unknown = unexplainedExit(stories, causes);
  if (unknown !== undefined)
    read.push(
      '',
      ...wrapped(
        `No known cause has the words of the exit at ${unknown}. Begin with them: they are its reason.${causes.length > 0 ? ' What follows fits other lines.' : ''}`,
      ),
    );
  if (causes.length > 0 || unknown !== undefined) return [...read, ...causes.flatMap(causeLines)];
  const bugs = `${programName()} known-bugs${releases.length === 0 ? '' : ` --release ${releases.at(-1)}`}`;
  return [
    ...read,
    '',
    'Nothing known fits. Lines that healthy clusters print too, such as lost connections and elections, are no evidence.',
    'Give the logs of all members, from before the trouble began. If their data may differ, ask `etcdsim recover`.',
    ...wrapped(`Many bugs leave no line at all; \`${bugs}\` lists them.`),
  ];
}
