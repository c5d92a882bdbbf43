// tools/docs/releases.ts: the ledger of etcd's changes as data for users, and the releases that it covers only in part.
import {type Change, releasesOfChange} from '../../server-core/release/ledger/change.ts';
import {PARTLY_EXAMINED} from '../../server-core/release/ledger/examined.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import type {SourceFile} from '../source-files.ts';
import type {Sections} from './markdown.ts';

export const releaseSections = (): Sections => ({
  'partly-examined': PARTLY_EXAMINED.map(({releases, only}) => `- **${releases}**: only ${only}`),
});

/** One change on each line, so that grep finds it whole. */
export function releasesFile(): SourceFile {
  const lines = Object.entries<Readonly<Record<string, Change>>>(LEDGER).flatMap(([part, changes]) =>
    Object.entries(changes).map(([name, change]) => {
      const {what, ids, where, notSimulated, bugIn} = change;
      const releases = spelledOut(releasesOfChange(change));
      return JSON.stringify({name, part, isBug: bugIn !== undefined, releases, what, ids, where, notSimulated});
    }),
  );
  return {path: 'docs/releases.json', text: `[\n${lines.join(',\n')}\n]\n`};
}
