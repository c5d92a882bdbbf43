import {expect, test} from 'vitest';
import {MODEL, onBuilds} from '../../history/engine.ts';
import {parsePlan} from './plan.ts';
import {missingIntermediary} from './setup-problem.ts';

const planThrough = (program) => parsePlan({planVersion: 1, cluster: {release: '3.7.5'}, through: {program}});
const WITHOUT_DRIVER = onBuilds({'3.7.5': {version: '3.7.5', withoutDriver: 'Go is missing'}});

test('a plan cannot run where its client or proxy is missing', () => {
  expect(missingIntermediary(planThrough('gateway'), MODEL).message).toContain('add --binary');
  expect(missingIntermediary(planThrough('clientv3'), WITHOUT_DRIVER).message).toContain('Go is missing');
  expect(missingIntermediary(planThrough('grpc-proxy'), WITHOUT_DRIVER)).toBeUndefined();
});
