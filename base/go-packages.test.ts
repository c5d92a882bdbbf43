import {expect, test} from 'vitest';
import {inPackages} from './go-packages.ts';

test.each([
  ['zap.(*Logger).Info', 'logger', true],
  ['go.uber.org/zap.(*Logger).Info', 'logger', true],
  ['go.uber.org/zap/buffer.(*Buffer).Free', 'logger', true],
  ['go.uber.org/zapper.New', 'logger', false],
  ['encoding/binary.Read', 'data', true],
  ['net.(*conn).Read', 'network', true],
  ['net/http.(*conn).serve', 'network', false],
  ['runtime/pprof.Do', 'runtime', false],
  ['example.com/own/os.Open', 'files', false],
  ['os.(*File).Sync', 'locks', false],
])('%s is among the packages for %s: %s', (name, kind, isIn) => {
  expect(inPackages(kind)(name)).toBe(isIn);
});
