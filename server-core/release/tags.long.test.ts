// The table of releases and the ledger, compared with the tags of etcd's repository.
import {readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {findShared} from '../../base/testing/outside.ts';
import {compareReleases, releaseOf} from './release.ts';
import {RELEASED, releasesOf} from './released.ts';

const path = findShared('data/releases/etcd-releases.json');

describe.runIf(path)("etcd's tags", () => {
  const tags = () => JSON.parse(readFileSync(path ?? '', 'utf8')) as {version: string; date: string}[];

  // The list of tags is a recording, so the table can have later releases.
  test('up to the last recorded tag, every release is in the table with its day, and no other', () => {
    const [lastDay = ''] = tags()
      .map(({date}) => date)
      .sort()
      .slice(-1);
    expect(new Map(RELEASED.filter(({day}) => day <= lastDay).map(({release, day}) => [release, day]))).toEqual(
      new Map(tags().map(({version, date}) => [version, date])),
    );
  });

  test('the ledger covers every release', () => {
    const oldest = releaseOf('3.0.0');
    const isCovered = ({version}: {version: string}) =>
      compareReleases(releaseOf(version), oldest) < 0 || releasesOf(version.replace(/\.\d+$/, '')).includes(version);
    expect(tags().filter((one) => !isCovered(one))).toEqual([]);
  });
});
