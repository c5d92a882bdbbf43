import {expect, test} from 'vitest';
import {useOfResults} from './results.ts';

const CALL = 'e800000000';
const RETURN = 'c3';

test.each([
  ['test rax, rax', ['4885c0', RETURN], 'used'],
  ['mov [rsp+8], rbx', ['48895c2408', RETURN], 'used'],
  ['xor eax, eax; test rbx, rbx', ['31c0', '4885db', RETURN], 'used'],
  ['movsd [rsp+8], xmm0', ['f20f11442408', RETURN], 'used'],
  ['mov r8, [rsp+8]; mov rax, r8', ['4c8b442408', '4c89c0', CALL], 'unused'],
  ['mov eax, 1', ['b801000000', RETURN], 'unused'],
  ['mov r8d, 1', ['41b801000000', CALL], 'unknown'],
  ['add rsp, 8; pop rbp', ['4883c408', '5d', RETURN], 'unknown'],
  ['cmp [rsp+8], 0; je over the return; test al, al', ['48837c240800', '7403', '31c0', RETURN, '84c0', RETURN], 'used'],
])('after a call: %s', (_, instructions, use) => {
  expect(useOfResults(Buffer.from([CALL, ...instructions].join(''), 'hex'), {at: 0, end: 5})).toBe(use);
});
