// cli/known-bugs/known-bugs-list.ts: `etcdsim known-bugs` and `etcdsim known-bugs show <id>`: lists the known bugs of etcd, and explains them.

import {releaseNamed, releasesIn} from '../../library/file/release-range.ts';
import {partlyExaminedLines, partlyExaminedOf} from '../../runs/bisect/partly-examined.ts';
import {bugId, caseOf, knownBug, mentionsOf, planOf, reportWithCase} from '../../runs/shipped-cases.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {KnownBug} from '../../scenarios/known-bugs/known-bug.ts';
import {type Change, releasesOfChange} from '../../server-core/release/ledger/change.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import {SIMULATED} from '../../server-core/release/released.ts';
import {EXIT_OK} from '../exit-code.ts';
import {field} from '../output/field.ts';
import {programName} from '../program-name.ts';
import {showReport} from './known-bugs-report.ts';

/** Lists the bugs: all, or those of one release. */
export function knownBugsCommand({
  json = false,
  release,
}: {
  readonly json?: boolean;
  readonly release?: string;
}): number {
  const wanted = release === undefined ? undefined : releaseNamed(release, '--release', 'v2-and-v3');
  const bugs = [...KNOWN_BUGS].filter(
    ([id, {releases}]) => wanted === undefined || releasesIn(releases, id).includes(wanted),
  );
  if (json) console.log(JSON.stringify(bugs.map(([id, bug]) => documentOf(id, bug, wanted))));
  else {
    const width = Math.max(...bugs.map(([id]) => id.length)) + 2;
    for (const [id, bug] of bugs) {
      console.log(`${id.padEnd(width)}${bug.title}`);
      console.log(`${' '.repeat(width)}${releasesText(bug)}`);
    }
    const listed = wanted === undefined ? [...SIMULATED.values()].flat() : [wanted];
    for (const line of partlyExaminedLines(listed, 'the list may lack bugs of them')) console.log(line);
  }
  return EXIT_OK;
}

/** A bug as JSON. `partlyExamined` is about the release that the user has named, or else about those with the bug. */
function documentOf(id: string, bug: KnownBug, release?: string): object {
  const partlyExamined = partlyExaminedOf(release === undefined ? releasesIn(bug.releases, id) : [release]);
  return {id, ...bug, partlyExamined};
}

function releasesText({releases: seen, isOpen, isByDesign, mayBeOlder}: KnownBug): string {
  const releases = mayBeOlder === true ? `at least ${seen}` : seen;
  if (isByDesign === true) return `${releases}; by design`;
  return isOpen === true ? `${releases}; not fixed yet` : releases;
}

/** Explains one bug. */
export async function knownBugsShowCommand(text: string, {json = false}: {readonly json?: boolean}): Promise<number> {
  const report = await reportWithCase(text);
  if (report !== undefined) return showReport(report, json);
  const mentions = mentionsOf(text);
  if (mentions !== undefined) {
    const document = {id: text.replace(/^#/, ''), knownBugs: mentions.bugs, changes: mentions.changes};
    console.log(json ? JSON.stringify(document) : mentionLines(document.id, mentions).join('\n'));
    return EXIT_OK;
  }
  const id = bugId(text);
  const bug = knownBug(id);
  if (json) console.log(JSON.stringify(documentOf(id, bug)));
  else for (const line of showLines(id, bug)) console.log(line);
  return EXIT_OK;
}

function mentionLines(id: string, {bugs, changes}: NonNullable<ReturnType<typeof mentionsOf>>): string[] {
  const changeLines = (change: Change): string[] => [
    ...field(change.bugIn === undefined ? 'change' : 'bug', change.what),
    ...field('releases', spelledOut(releasesOfChange(change))),
    ...field('to see it', change.see),
    ...field('sources', `${change.ids}; ${change.where}`),
    ...field('simulated', change.notSimulated === undefined ? 'yes' : `no: ${change.notSimulated}`),
  ];
  const parts = [...bugs.map((one) => showLines(one, knownBug(one))), ...changes.map(changeLines)];
  return [
    `${id} has no entry of its own among the known bugs. It is cited here:`,
    ...parts.flatMap((lines) => ['', ...lines]),
  ];
}

function showLines(id: string, bug: KnownBug): string[] {
  const {title, affects, workaround, story, sources, notShown} = bug;
  const plan = planOf(bug);
  const shown = notShown === undefined ? caseOf(id) : `none: ${notShown}`;
  return [
    `${id}: ${title}`,
    '',
    ...field('releases', releasesText(bug)),
    ...partlyExaminedOf(releasesIn(bug.releases, id)).flatMap(({releases, only}, at) =>
      field(at === 0 ? 'examined' : '', `${releases}: only ${only}`),
    ),
    ...field('affects', affects),
    ...field('what to do', workaround),
    ...field('cause', story),
    ...field('sources', sources),
    ...field('case', shown),
    ...(plan === undefined ? [] : field('on binaries', plan)),
    ...(notShown === undefined ? ['', `Reproduce: ${programName()} known-bugs find ${id}`] : []),
  ];
}
