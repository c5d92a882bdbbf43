import {expect, test} from 'vitest';
import {World} from '../../world.ts';
import {E} from '../calls/abi.ts';
import {UdpSocket} from './name-server.ts';

const NO_SUCH_NAME = 3;

function network() {
  const world = new World({seed: 1});
  world.addMachine('m1');
  world.network.alias('etcd.example:2380', 'm1:2380');
  const {names} = world.network;
  const lookUp = (name: string) => {
    const socket = new UdpSocket(names, 'm1');
    const labels = name.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]);
    socket.write(Uint8Array.from([0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, 1, 0, 1]));
    const response = socket.read(512);
    return (response[3] & 0xf) === NO_SUCH_NAME ? undefined : response.subarray(-4).join('.');
  };
  return {names, lookUp};
}

test('the address of a host or an alias leads back to it, and other names do not exist', () => {
  const {names, lookUp} = network();
  const reached = ['m1', 'etcd.example'].map((name) => names.addressAt(lookUp(name), 2380, 'm2'));
  expect([...reached, lookUp('etcd.io')]).toEqual(['m1:2380', 'etcd.example:2380', undefined]);
  expect(names.addressAt('127.0.0.1', 2379, 'm2')).toBe('m2:2379');
});

test('a name resolves again when the last of its faults is lifted', () => {
  const {names, lookUp} = network();
  const before = lookUp('m1');
  const [first, second] = [names.withhold('m1'), names.withhold('m1')];
  first.lift();
  first.lift();
  expect(lookUp('m1')).toBeUndefined();
  second.lift();
  expect(lookUp('m1')).toBe(before);
});

test('UDP reaches nothing but the name server', () => {
  expect(new UdpSocket(network().names, 'm1').connect({ip: '192.0.2.1', port: 53})).toBe(E.NETUNREACH);
});
