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

test('members are explained first, and late in the night the client, and the proxies only twice', () => {
  const findings = [...['a', 'b', 'c'].map((one) => through('grpc-proxy', one)), through('clientv3'), DIRECT];
  const {causes} = madeUpCampaign(findings.map((one) => ({findings: [one]})));
  attributeAll(causes, UNKNOWN);
  const namesWith = (turns) => Array.from({length: 5}, () => causes.take(600, turns)?.name).filter(Boolean);
  expect(namesWith({expectsCauses: true})).toEqual(['stale-read']);
  expect(namesWith({expectsCauses: false})).toEqual([
    'stale-read-clientv3',
    'stale-read-grpc-proxy.a',
    'stale-read-grpc-proxy.b',
  ]);
});

test('the causes of one client or proxy count as one for --stop-after', () => {
  const findings = [...['a', 'b', 'c'].map((one) => through('grpc-proxy', one)), through('clientv3'), DIRECT];
  const {causes} = madeUpCampaign(findings.map((one) => ({findings: [one]})));
  attributeAll(causes, UNKNOWN);
  expect([causes.found.causes.length, causes.failingCount]).toEqual([5, 3]);
});
