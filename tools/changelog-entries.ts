// tools/changelog-entries.ts: the entries of a changelog of etcd that neither the ledger nor the catalogue accounts for.
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {isSince, minorOf} from '../server-core/release/release.ts';
import {ALL_CHANGES, PLAYABLE_MINORS} from '../server-core/release/released.ts';

/** The ledger has what earlier releases changed, but not the number of each backport. */
const FIRST_RELEASES = ['3.5.34', '3.6.15', '3.7.2'];

/** Pull requests that were examined, and need no entry of their own, by the reason. */
const WITHOUT_ENTRY: Readonly<Record<string, readonly number[]>> = {
  'the backport of a fix that has an entry': [22378, 22472, 22804],
  'only a tool, a library or a text changes': [22217, 22218, 22219, 22530, 22542, 23051, 23140, 23160, 23161],
  'only speed, open files or a data race': [22455, 22456, 22457, 22601, 22607],
  'the model has no TLS, and no timeouts of single connections': [23012, 23015, 23022, 23079, 23080, 23081],
};

/** An update of Go, of a library or of the base image names no behaviour of etcd. */
const UPDATE = /^\W*(?:Bump|Compile binaries|Use Debian)\b/;

const EXAMINED: ReadonlySet<number> = new Set([
  ...Object.values(WITHOUT_ENTRY).flat(),
  ...[...ALL_CHANGES.map(({ids}) => ids), ...[...KNOWN_BUGS.values()].map(({sources}) => sources)]
    .flatMap((text) => text.match(/(?<=#)\d+/g) ?? [])
    .map(Number),
]);

export interface ChangelogEntry {
  readonly release: string;
  readonly text: string;
}

/** Also those of the next patch, but not those of a minor that is still to come. */
export function unexaminedIn(changelog: string): ChangelogEntry[] {
  return changelog.split(/^## v/m).flatMap((section) => {
    const release = /^\d+\.\d+\.\d+(?= )/.exec(section)?.[0];
    if (release === undefined || !PLAYABLE_MINORS.includes(minorOf(release)) || !isSince(release, ...FIRST_RELEASES))
      return [];
    const isExamined = (text: string): boolean =>
      UPDATE.test(text) || (text.match(/(?<=\/pull\/)\d+/g) ?? []).some((number) => EXAMINED.has(Number(number)));
    return (section.match(/(?<=^- ).*/gm) ?? []).filter((text) => !isExamined(text)).map((text) => ({release, text}));
  });
}
