import {expect, test} from 'vitest';
import {resolved} from '../../../base/env/sync.ts';
import {Bench} from '../../../sim/testing/run-fibers.ts';
import {waitsFor} from '../../setup/waits.ts';
import {wrongWithoutQuorum} from './without-quorum.ts';

const SECOND = 1_000_000;

function isLocal({rpc, request, requireLeader}) {
  if (rpc === 'Cluster/MemberList') return request.linearizable !== true;
  const {success = [], failure = []} = request;
  const ranges = rpc === 'KV/Txn' ? [...success, ...failure].map((one) => one.request_range) : [request];
  return !requireLeader && ranges.every(({serializable}) => serializable);
}

/** A member that names a leader for some time, and then answers the calls that `answers` accepts. */
function failuresOf({electionUs = SECOND, leaderUs = 2 * electionUs, answers = isLocal}) {
  const bench = new Bench();
  const reply = (fields) => ({end: {kind: 'reply'}, fields: () => fields});
  function* answer(call) {
    yield* [];
    if (call.rpc === 'Maintenance/Status') return reply({leader: bench.clock.monotonicUs() < leaderUs ? '1' : '0'});
    return answers(call) ? reply({}) : {end: undefined};
  }
  const site = {
    env: {clock: bench.clock, spawn: (_, fiber) => ({ended: resolved(fiber.next())})},
    requester: {answer},
    members: {everyone: [], specOf: () => ({release: '3.7.5'})},
    waits: waitsFor({heartbeatUs: electionUs / 10, electionUs, writeUs: 0, tokenUs: 0}),
  };
  return bench.finish(wrongWithoutQuorum(site, 'm1')).map(({rule, detail}) => `${rule}: ${detail}`);
}

test.each([1, 30, 50])('a member may name its leader for two election timeouts of %i s', (seconds) => {
  expect(failuresOf({electionUs: seconds * SECOND})).toEqual([]);
});

test('but not for ever', () => {
  const failures = failuresOf({leaderUs: Number.POSITIVE_INFINITY});
  expect(failures).toEqual(['answered-without-quorum: a Status that names a leader']);
});

test('a serializable read needs no quorum', () => {
  expect(failuresOf({answers: () => false})).toEqual(['waits-for-quorum: a serializable Range']);
});
