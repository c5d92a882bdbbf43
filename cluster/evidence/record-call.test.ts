import bcrypt from 'bcryptjs';
import {expect, test} from 'vitest';
import {logCall} from './record-call.ts';

function recorded(password) {
  const calls = [];
  logCall({recorder: {passwordNumber: (one) => one, log: (call) => calls.push(call)}}, 'Auth/Authenticate', {password});
  return calls[0].request.passwordNumber;
}

test.each([
  ['', '\0', true],
  ['a', 'a\0a', true],
  ['a', 'a\0', false],
  ['a', 'a\0b', false],
])('%j and %j are one password, as for bcrypt: %s', (one, other, isSame) => {
  expect(bcrypt.compareSync(other, bcrypt.hashSync(one, 4))).toBe(isSame);
  expect(recorded(one) === recorded(other)).toBe(isSame);
});
