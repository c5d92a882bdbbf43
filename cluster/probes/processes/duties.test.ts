import {expect, test} from 'vitest';
import {Duties} from './duties.ts';

/** What the member answers to each question for its alarms. */
let alarmCounts = [];

/** One member, which lacks every page. */
const site = {
  env: {clock: {monotonicUs: () => 0}},
  waits: {patienceUs: 1},
  members: {all: [{name: 'm1', isWanted: true, isForClients: true}], specOf: () => ({release: '3.6.14', flags: {}})},
  requester: {
    *answer({rpc}) {
      yield* [];
      const alarms = Array.from({length: rpc === 'Maintenance/Alarm' ? alarmCounts.shift() : 0}, () => ({}));
      return {end: {kind: 'reply'}, fields: () => ({alarms})};
    },
    *get() {
      yield* [];
      return {kind: 'http', status: 404};
    },
    *openHttp() {},
  },
};

function outcomeWith(...counts) {
  alarmCounts = counts;
  const duties = new Duties(site, {awaitsTasks: false});
  const {value} = duties.whileHealthy().next();
  return {rules: value.map(({rule}) => rule), isComplete: duties.isComplete};
}

test('a page that fails counts only if the cluster has no alarm before and after', () => {
  expect(outcomeWith(0, 0)).toEqual({rules: ['route-fails'], isComplete: true});
  expect(outcomeWith(1)).toEqual({rules: [], isComplete: false});
  expect(outcomeWith(0, 1)).toEqual({rules: [], isComplete: false});
});
