// Simulated and real members give the same answers to a table of requests to the JSON gateway, and have the same listeners.

import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {sampled} from '../../../base/testing/sample.ts';
import {answerOf} from '../boundaries/probe.ts';
import {SEPARATE_PORTS} from './testing/listeners.ts';
import {byRow, transcriptOf} from './testing/transcript.ts';

const BINARIES = [...findRealBinaries()].map(([release, folder]) => ({release, etcd: join(folder, 'etcd')}));

/**
 * Debian builds each release with its own versions of the libraries. `fixes`: changes of the ledger that these have. `otherwise`: its 3.3 and 3.4
 * have one version of grpc-gateway, between those of etcd's 3.3 and 3.4, and the older github.com/golang/protobuf.
 */
const OF_DEBIAN: Record<string, {fixes: string[]; otherwise: (answer: string) => string}> = {
  '3.3.25': {
    fixes: ['gateway-message-field', 'gateway-statuses'],
    otherwise: withEarlyStatus,
  },
  '3.4.23': {
    fixes: [],
    otherwise: (answer) =>
      withEarlyStatus(answer)
        .replaceAll('protoreflect.EnumNumber', 'etcdserverpb.RangeRequest.SortOrder')
        .replaceAll('RangeRequest.SortOrder', 'RangeRequest_SortOrder')
        .replaceAll('\\\\\\"', ''),
  },
  '3.5.16': {fixes: ['grpc-gateway-v2'], otherwise: (answer) => answer},
};

function withEarlyStatus(answer: string): string {
  return answer.endsWith('"code":9}') ? answer.replace(/^400/, '412') : answer;
}

// A sole real member mostly waits, so the releases run at once.
test.concurrent.each(sampled(BINARIES, 1))('the gateway of $release', async ({release, etcd}) => {
  const {fixes, otherwise} = OF_DEBIAN[release];
  const simulated = await transcriptOf(release, {fixes});
  expect(byRow(simulated.map(otherwise))).toEqual(byRow(await transcriptOf(release, {etcd})));
});

test.each(BINARIES.filter(({release}) => release === '3.5.16'))(
  'the listeners of $release',
  async ({release, etcd}) => {
    expect(await answerOf(SEPARATE_PORTS, release, {[release]: etcd})).toBe(
      await answerOf({...SEPARATE_PORTS, fixes: OF_DEBIAN[release].fixes}, release),
    );
  },
);
