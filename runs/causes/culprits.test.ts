// Failures that were seen through a client or proxy of etcd, in campaigns whose runs are made up.

import {expect, test} from 'vitest';
import {selectionOf} from '../../history/counted-findings.ts';
import {sortedCauses} from '../../reports/campaign/words.ts';
import {attributeAll, STALE} from '../testing/fake-shards.ts';
import {madeUpCampaign} from '../testing/made-up-campaign.ts';

const DIRECT = {...STALE, kind: 'violation'};
const through = (program, detail) => ({...DIRECT, program, detail});
const UNKNOWN = {cure: undefined, certainty: 'unknown'};
const statuses = (report) => sortedCauses(report()).map(({name, status}) => `${name} ${status}`);

test('a failure of a proxy has a name and a title of its own, and accepting it hides no other', () => {
  const runs = [{findings: [DIRECT, through('grpc-proxy')]}, {findings: [through('clientv3')]}];
  const {causes, report} = madeUpCampaign(runs, {accept: ['stale-read-grpc-proxy']});
  attributeAll(causes, UNKNOWN);
  expect(statuses(report)).toEqual(['stale-read new', 'stale-read-clientv3 new', 'stale-read-grpc-proxy accepted']);
  const [ofMember, ofClient] = sortedCauses(report());
  expect(ofClient.title).toBe(`clientv3: ${ofMember.title}`);
});

test("a failure that stays without the intermediary is a member's", () => {
  const seen = through('clientv3');
  const {causes, report} = madeUpCampaign([{findings: [seen]}]);
  attributeAll(causes, {...UNKNOWN, isOfMember: true});
  expect(statuses(report)).toEqual(['stale-read new']);
  expect(report().causes[0].title).not.toContain('clientv3');
  expect(causes.take(600)).toMatchObject({kind: 'explain', name: 'stale-read', run: {only: selectionOf(seen)}});
});

test('minor causes are explained only late in the night, and only two of them', () => {
  const findings = [...['a', 'b', 'c'].map((one) => through('grpc-proxy', one)), through('clientv3'), DIRECT];
  const {causes} = madeUpCampaign(findings.map((one) => ({findings: [one]})));
  attributeAll(causes, UNKNOWN);
  const namesWith = (turns) => Array.from({length: 5}, () => causes.take(600, turns)?.name).filter(Boolean);
  expect(namesWith({expectsCauses: true})).toEqual(['stale-read-clientv3', 'stale-read']);
  expect(namesWith({expectsCauses: false})).toEqual(['stale-read-grpc-proxy.a', 'stale-read-grpc-proxy.b']);
});

test('the causes of one client or proxy count as one for --stop-after', () => {
  const findings = [...['a', 'b', 'c'].map((one) => through('grpc-proxy', one)), through('clientv3'), DIRECT];
  const {causes} = madeUpCampaign(findings.map((one) => ({findings: [one]})));
  attributeAll(causes, UNKNOWN);
  expect([causes.found.causes.length, causes.failingCount]).toEqual([5, 3]);
});

test('a failure that another rule notices without the client joins the cause of the member', () => {
  const contradiction = {...through('clientv3'), rule: 'not-linearizable'};
  const {causes, report} = madeUpCampaign([{findings: [contradiction]}]);
  attributeAll(causes, {...UNKNOWN, isOfMember: true, memberFinding: DIRECT});
  expect(report().causes).toMatchObject([{name: 'stale-read', component: 'server', severity: 'data'}]);
});

test('a failure that needs a package has its name, and accepting that accepts no other failure of the client', () => {
  const runs = [{findings: [through('clientv3', 'value')]}];
  const causeWith = (diagnosis, accept) => {
    const {causes, report} = madeUpCampaign(runs, {accept});
    attributeAll(causes, {...UNKNOWN, ...diagnosis});
    return report().causes[0];
  };
  const name = 'stale-read-clientv3.value-in-cache';
  expect(causeWith({package: 'cache'}, [name])).toMatchObject({
    name,
    status: 'accepted',
    component: 'clientv3/cache',
    severity: 'minor',
  });
  expect(causeWith({}, [name])).toMatchObject({status: 'new', component: 'clientv3', severity: 'data'});
  expect(causeWith({package: 'cache'}, ['stale-read-clientv3.value']).status).toBe('accepted');
});

test('the command of a further failure of a run selects that failure', () => {
  const {causes, report} = madeUpCampaign([{findings: [DIRECT, through('grpc-proxy')]}]);
  attributeAll(causes, UNKNOWN);
  expect(sortedCauses(report()).map(({command}) => command)).toEqual([
    'etcdsim run swarm --seed 1',
    expect.stringMatching(/^etcdsim run swarm --seed 1 --fail-on .*stale-read: grpc-proxy/),
  ]);
});
