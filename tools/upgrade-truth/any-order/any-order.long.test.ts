// The trial of an operator who keeps no order can fail. CI runs whole seeds in its stage `upgrades`.
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {temporaryFolder} from '../../../deployment/files/temporary-folder.ts';
import {drawChange} from './draw-change.ts';
import {tryChange} from './try-change.ts';

const binaries = findRealBinaries();
const RELEASES = ['3.4.23', '3.5.16'];

test.runIf(RELEASES.every((release) => binaries.has(release)))(
  'if no step checks its states, one is done before the steps that it needs',
  async () => {
    const score = await tryChange(drawChange(8, RELEASES), {binaries, keepIn: join(temporaryFolder(), 'kept')}, true);
    expect(score.problem).toBeUndefined();
    expect(score.judged.get('order')).toMatch(/^step \S+ is done on m\d, and step \S+ is not on m\d$/);
  },
);
