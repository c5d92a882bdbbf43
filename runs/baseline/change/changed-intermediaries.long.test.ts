import {describe, expect, test} from 'vitest';
import {findBuildWithDriver} from '../../../cluster/engines/binary/driver/testing/with-driver.ts';
import {functionsOf} from '../../../cluster/engines/binary/etcd-functions.ts';
import {changeOf, compareBuilds} from './changed-functions.ts';

const build = await findBuildWithDriver('3.7.5');
const older = await findBuildWithDriver('3.6.18');

const changeIn = (...edited) => changeOf({build}, {kind: 'compared', edited, moved: []});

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
