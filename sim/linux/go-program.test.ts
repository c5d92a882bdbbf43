import {expect, test} from 'vitest';
import {whyNotGoProgram} from './go-program.ts';

function programWith(settings: string): Buffer {
  const header = Buffer.alloc(64);
  header.write('\x7fELF\x02\x01', 'latin1');
  header.writeUInt16LE(62, 18);
  return Buffer.concat([header, Buffer.from(`runtime.goexit\nbuild\t-compiler=gc\n${settings}`)]);
}

test('a program with the race detector is refused with the name of that flag', () => {
  expect(whyNotGoProgram(programWith('build\t-race=true\n'))).toContain('built with -race');
  expect(whyNotGoProgram(programWith('build\t-tags=-race=true\n'))).toBeUndefined();
});
