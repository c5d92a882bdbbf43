// Each rule about what clients receive fails through a Go program, and the rules that need a binary fail through each way in.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findCurrentBinaries, findGo, findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {testWay, WAYS_WITHOUT_GO} from './testing/cells.ts';
import {goProgram} from './testing/go-program.ts';

const NEWEST = '3.7.5';
const go = findGo();
const binaries = new Map([...findRealBinaries(), ...findCurrentBinaries()]);

if (go === undefined || !binaries.has(NEWEST) || !binaries.has('3.5.16')) describe.skip('on binaries', () => undefined);
else {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-ways-in-'));
  const player = join(folder, 'player');
  beforeAll(() => buildGo(go, join(import.meta.dirname, 'testing'), ['build', '-o', player, 'player.go']));
  afterAll(() => rmSync(folder, {recursive: true, force: true}));

  const engineOf = ({script: {release = NEWEST}}) =>
    onBuilds(findBuilds([{path: binaries.get(release), place: 'the test'}]));

  testWay('Go programs', goProgram(player), engineOf);
  for (const [name, way] of Object.entries(WAYS_WITHOUT_GO))
    testWay(name, way, (row) => (row.needs === 'binary' ? engineOf(row) : undefined));
}
