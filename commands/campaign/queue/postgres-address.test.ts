import {inspect} from 'node:util';
import {expect, test} from 'vitest';
import {parseAddress, withoutPasswords} from './postgres-address.ts';

test.each([
  ['postgres://me:Zebra@db:5433/night', 'postgres://me@db:5433/night'],
  ['postgresql://me:%5Aebra%40%2F@[::1]/night', 'postgresql://me@[::1]/night'],
  ['postgres://me:Ze@b:ra@db/night', 'postgres://me@db/night'],
  ['postgres://:Zebra@db', 'postgres://db'],
  ['postgres://db/night?password=Zebra&sslmode=verify-full', 'postgres://db/night?sslmode=verify-full'],
  [
    'postgres://db?ssl=true&options=-cx&sslpassword=Zebra&uselibpqcompat=true',
    'postgres://db?ssl=true&options=-cx&uselibpqcompat=true',
  ],
  ['postgres://db/night?pass%77ord=Ze&bra&sslpassword=Zebra&user=me', 'postgres://db/night?user=me'],
])('%s is shown as %s, and reaches the database whole', (given, shown) => {
  expect(withoutPasswords(['--queue', given, `--queue=${given}`, given, `--qeue=${given}`])).toEqual([
    '--queue',
    shown,
    `--queue=${shown}`,
    shown,
    `--qeue=${shown}`,
  ]);
  const address = parseAddress(shown);
  expect([address.shown, address.secret()]).toEqual([shown, given]);
  expect(inspect(address) + JSON.stringify(address)).not.toContain('bra');
});

test.each([
  'postgres://me:Ze/bra@db/night',
  'postgres://me:12/Zebra@db/night',
  'postgres://me:12?Zebra@db/night',
  'postgres://me:#Zebra@db/night',
  'postgres://me:Zebra@db:port/night',
  'postgres://me:Zebra',
  'postgres:/me:Zebra@db',
  'mysql://me:Zebra@db',
  'me:Zebra@db',
  'host=db password=Zebra',
  '',
])('nothing of %j is shown', (given) => {
  const [, hidden = ''] = withoutPasswords(['--queue', given]);
  expect(hidden).toBe('(hidden)');
  for (const text of [hidden, given]) expect(() => parseAddress(text)).toThrow(/^--queue: takes a URL(?!.*bra)/);
});

test('other arguments stay', () => {
  const args = ['upgrade', '--user', 'root:x', '--password=x', '--endpoints', 'https://a:2379'];
  expect(withoutPasswords(args)).toEqual(args);
});
