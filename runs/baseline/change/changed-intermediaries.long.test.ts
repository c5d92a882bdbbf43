import {describe, expect, test} from 'vitest';
import {findBuildWithDriver} from '../../../cluster/engines/binary/driver/testing/with-driver.ts';
import {functionsOf} from '../../../cluster/engines/binary/etcd-functions.ts';
import {changeOf, compareBuilds} from './changed-functions.ts';
import {aimOf, changedIn} from './rare-functions.ts';

const build = await findBuildWithDriver('3.7.5');
const older = await findBuildWithDriver('3.6.18');

const changeIn = (...edited) => changeOf({build, baseline: build}, {kind: 'compared', edited, moved: []});

describe.skipIf(build === undefined || older === undefined)('a change of the client or a proxy', () => {
  test.each([
    ['grpcproxy.(*kvProxy).Put', {program: 'grpc-proxy'}],
    ['tcpproxy.(*TCPProxy).serve', {program: 'gateway'}],
    ['client.(*watcher).Watch', {program: 'clientv3'}],
    ['concurrency.(*stm).commit', {program: 'clientv3', package: 'stm'}],
    ['kubernetes.Client.List', {program: 'clientv3', package: 'kubernetes'}],
  ])('in %s is aimed at through its program', (name, expected) => {
    const {intermediaries, sparesMembers} = changeIn(name);
    expect(intermediaries).toEqual([{...expected, stallLines: expect.any(Array)}]);
    expect(intermediaries[0].stallLines).not.toEqual([]);
    expect(sparesMembers).toBe(true);
    expect(functionsOf(build, [name]).measurable).toEqual([name]);
  });

  test('is told from one of members', () => {
    expect(changeIn('lease.(*lessor).Grant').intermediaries).toBeUndefined();
    expect(changeIn('lease.(*lessor).Grant', 'grpcproxy.(*kvProxy).Put').sparesMembers).toBeUndefined();
  });

  test('is found if only the drivers differ', () => {
    expect(compareBuilds(build, build)).toEqual({kind: 'same-file'});
    expect(compareBuilds(build, {...build, driver: older.driver}).edited).toContain('client.(*kv).GetStream');
  });
});

describe.skipIf(build === undefined)('a change', () => {
  test('of a dependency is aimed at through the functions of etcd that call it', () => {
    const {ofLibraries, callers} = changeIn('runtime.annotateContext', 'lease.(*lessor).Grant');
    expect(ofLibraries).toEqual(['runtime.annotateContext']);
    expect(changedIn('scenarios', 'audit-http', aimOf({changed: [], callers})).length).toBeGreaterThan(20);
  });

  test('names the gates and flags that it adds', () => {
    const baseline = {...build, gates: build.gates.slice(1), flags: build.flags.filter((name) => name !== 'name')};
    const {newSettings} = changeOf({build, baseline}, {kind: 'compared', edited: [], moved: []});
    expect(newSettings).toEqual([build.gates[0], '--name']);
  });
});
