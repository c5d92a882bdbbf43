// Every way to save a file gives the same text, wherever the chunks end; other bytes give one message.
import {expect, test} from 'vitest';
import {decodeText} from './decode-text.ts';

const TEXT = 'title: café 租约 🔑 \ufffd\n\nsteps: []\n';
const le = (text: string) => Buffer.from(text, 'utf16le');
const ENCODINGS = {
  'UTF-8': (text: string) => Buffer.from(text),
  'UTF-16LE': le,
  'UTF-16BE': (text: string) => le(text).swap16(),
};

function decode(bytes: Uint8Array, size: number): string {
  const chunks = [];
  for (let at = 0; at < bytes.length; at += size) chunks.push(bytes.subarray(at, at + size));
  return [...decodeText(chunks, 'f')].join('');
}
const SIZES = [3, 4, 5, 1_000];

test.each(Object.entries(ENCODINGS))('%s with all line ends', (name, encode) => {
  for (const mark of name === 'UTF-8' ? ['', '\ufeff'] : ['\ufeff'])
    for (const end of ['\n', '\r\n', '\r'])
      for (const size of SIZES) expect(decode(encode(mark + TEXT.replaceAll('\n', end)), size)).toBe(TEXT);
});

test.each(['', 'a', 'é'])('the short text %j', (text) => expect(decode(Buffer.from(text), 9)).toBe(text));

test.each([
  [Buffer.from('a\r\nb\r\ncafé: 1\r\n', 'latin1'), 'f: not UTF-8; unpack it, or save it as UTF-8'],
  [Buffer.from('a\nbc€').subarray(0, -1), 'f: not UTF-8'],
  [le('\ufeffa\nb\ud800c'), 'f: not UTF-16LE'],
  [le('no mark'), 'f: binary content, not text; unpack it, or save it as UTF-8'],
  [Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'f: binary content'],
  [Buffer.from([0x1f, 0x8b, 8, 0]), 'f: not UTF-8; unpack it'],
])('bytes that are no such text: %#', (bytes, message) => {
  for (const size of SIZES) expect(() => decode(bytes, size)).toThrow(message);
});
