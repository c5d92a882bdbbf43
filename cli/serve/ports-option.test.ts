// `--ports`: members and relays listen only on the ports that the user gives.
import {Command} from 'commander';
import {afterEach, expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {MemberNetwork} from '../../cluster/engines/real/member-network.ts';
import {PORTS_VARIABLE} from '../../cluster/engines/real/port-range.ts';
import {canFindOwners} from '../../cluster/engines/real/socket-owners.ts';
import {addRealTime} from '../options/options.ts';
import {makeProgram} from '../program.ts';
import {addPorts} from './ports-option.ts';

const before = process.env[PORTS_VARIABLE] ?? '';
afterEach(() => {
  process.env[PORTS_VARIABLE] = before;
});

function parse(...words: string[]): void {
  const program = new Command();
  addRealTime(program.command('run'), '').action(() => undefined);
  addPorts(program);
  program.parse(['run', ...words], {from: 'user'});
}

test('each command that starts real members has the option', () => {
  const having = makeProgram().commands.filter(({options}) => options.some(({long}) => long === '--ports'));
  expect(having.map((one) => one.name())).toEqual(expect.arrayContaining(['run', 'campaign', 'upgrade', 'compare']));
});

test.each(['20000-20999', '20000..20062', '80..999', '65000..65536'])('%s is rejected', (ports) => {
  expect(() => parse('--real-time', 'x', '--ports', ports)).toThrow(`--ports ${ports}: takes at least 64 ports`);
});

test('it needs --real-time', () => {
  expect(() => parse('--ports', '20000..20999')).toThrow('--ports is for --real-time');
});

test('members and relays stay in the range', async () => {
  // Below the ports of other tests.
  const [first, last] = [9_100, 9_899];
  parse('--real-time', 'x', '--ports', `${first}..${last}`);
  const {ports, release} = await reservePorts(2);
  const network = await MemberNetwork.open(ports.slice(0, 1), Random.fromSeed(1), canFindOwners);
  try {
    const relays = await Promise.all(
      ['c1', 'c2'].map((one) => network.relayAddress(one, 'm1', `http://127.0.0.1:${ports[1]}`)),
    );
    const used = [
      ...ports,
      ...[network.addMember('m1', ports[0]), ...relays].map((one) => Number(one.split(':').at(-1))),
    ];
    expect(used.filter((port) => !(port >= first && port <= last))).toEqual([]);
  } finally {
    network.close();
    release();
  }
});
