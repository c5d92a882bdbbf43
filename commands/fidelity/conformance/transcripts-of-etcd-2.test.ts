// Simulated members of 0.4 to 2.3 answer like the real ones that tools/transcripts.ts has recorded: status, headers and body.
import {readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {sleepUs, until} from '../../../base/env/fiber.ts';
import {exchange, Lab} from '../../../server-core/server/testing/lab.ts';
import {OldLab} from '../../../server-core/server-v0/testing/lab.ts';
import type {OldExchange, OldRequest, OldResponse} from './testing/old-steps.ts';
import {OLD_MEMBER, OPEN_MS, requestsOf, STILL_OPEN} from './testing/old-steps.ts';

const RELEASES = ['0.4.9', '2.0.13', '2.1.3', '2.2.5', '2.3.8'];
const {name, peerUrl, clientUrl} = OLD_MEMBER;

function started(release: string): Lab {
  if (!release.startsWith('0.')) {
    const lab = new Lab([OLD_MEMBER]);
    lab.start(name, release);
    lab.pass(3);
    return lab;
  }
  const lab = new OldLab([OLD_MEMBER]);
  lab.startOld(name, {peerUrl, clientUrl});
  lab.pass(3);
  return lab;
}

const recorded = (release: string): readonly OldExchange[] =>
  JSON.parse(readFileSync(new URL(`transcript-${release}.json`, import.meta.url), 'utf8')) as OldExchange[];

/** All but times, and what entries of the member itself change in the meantime. */
function comparable(step: string, {status, headers, body}: OldResponse): unknown {
  const {'x-raft-index': _, ...others} = headers;
  const text = body
    .replace(/"\d{4}-\d\d-\d\dT[^"]*"/g, '"TIME"')
    .replace(/"uptime":"[^"]*"/, '"uptime":"TIME"')
    .replace(/"ttl":99\d{3}\b/g, '"ttl":100000');
  const isList = text.startsWith('[') || text.includes('"nodes":');
  return {status, headers: others, body: isList && !step.includes('sorted=true') ? inOrder(text) : text};
}

/** Lists that were not to be sorted come in the order of a Go map. */
function inOrder(text: string): string {
  const byKey = (a: {readonly key?: string}, b: {readonly key?: string}): number =>
    (a.key ?? '') < (b.key ?? '') ? -1 : 1;
  return JSON.stringify(JSON.parse(text), (_, value: unknown) =>
    Array.isArray(value) ? value.toSorted(byKey) : value,
  );
}

function* sendAll(env: Env, requests: readonly OldRequest[]): Fiber<OldResponse[]> {
  const limits = {openUs: OPEN_MS * 1000, mark: STILL_OPEN};
  const sent = [];
  for (const request of requests) {
    if (sent.length > 0) yield* sleepUs(env.clock, 300_000);
    sent.push(env.spawn('request', exchange(env, name, request, limits)));
  }
  const responses: OldResponse[] = [];
  for (const {ended} of sent) {
    const end = yield* until(ended);
    if (end.kind === 'returned') responses.push(end.value);
  }
  return responses;
}

describe.each(RELEASES)('%s', (release) => {
  const lab = started(release);
  test.each(recorded(release).map(([step, ...responses]) => ({step, responses})))('$step', ({step, responses}) => {
    const requests = requestsOf(step);
    if (typeof requests === 'number') return lab.pass(requests);
    const answers = lab.run((env) => sendAll(env, requests));
    const shown = (all: readonly OldResponse[]) => all.map((one) => comparable(step, one));
    expect(shown(answers)).toEqual(shown(responses));
  });
});
