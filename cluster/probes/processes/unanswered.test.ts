import {expect, test} from 'vitest';
import {ERR_NO_SPACE, ERR_TIMEOUT} from '../../../server-core/rpctypes/errors.ts';
import {isWithoutAnswer} from './unanswered.ts';

test('a full quota is an answer, also if a lock passes it on with the code Unknown', () => {
  expect(isWithoutAnswer({...ERR_NO_SPACE, code: 'Unknown'})).toBe(false);
  expect(isWithoutAnswer({...ERR_TIMEOUT, code: 'Unknown'})).toBe(true);
});
