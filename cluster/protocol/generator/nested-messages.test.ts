import {expect, test} from 'vitest';
import {sharedCodec} from './codec.ts';

test('a message that is declared inside another has its fields too, so a run with Health/List can be explained', () => {
  const codec = sharedCodec();
  const {message} = codec.fieldsOf('HealthListResponse').get('statuses');
  expect([...codec.fieldsOf(message).keys()]).toEqual(['key', 'value']);
});
