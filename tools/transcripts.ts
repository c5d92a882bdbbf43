// tools/transcripts.ts: `npm run tool -- transcripts FOLDER RELEASE…`: sends the requests of commands/fidelity/conformance/testing/old-steps.ts to a new member of
// FOLDER/RELEASE/etcd, from 0.4 to 2.3, and writes its responses next to them.

import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {request} from 'node:http';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {fileURLToPath} from 'node:url';
import {startEtcd} from '../cluster/engines/real/start-etcd.ts';
import type {OldExchange, OldRequest, OldResponse} from '../commands/fidelity/conformance/testing/old-steps.ts';
import {
  OLD_MEMBER,
  OLD_STEPS,
  OPEN_MS,
  requestsOf,
  STILL_OPEN,
} from '../commands/fidelity/conformance/testing/old-steps.ts';

const FOLDER = fileURLToPath(new URL('../fidelity/conformance/', import.meta.url));
const {name, peerUrl, clientUrl} = OLD_MEMBER;
/** The headers of the connection, and those that newer versions of Go add. */
const NOT_OF_ETCD = ['date', 'connection', 'transfer-encoding', 'content-length', 'x-content-type-options'];
const START_MS = 3_000;
const BEFORE_CHANGE_MS = 300;

function flagsFor(release: string, directory: string): string[] {
  const common = [`--name=${name}`, `--data-dir=${directory}`];
  if (release.startsWith('0.')) return [...common, `--addr=${clientUrl.slice(7)}`, `--peer-addr=${peerUrl.slice(7)}`];
  return [
    ...common,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${name}=${peerUrl}`,
  ];
}

function send({method, target, headers, body}: OldRequest): Promise<OldResponse> {
  return new Promise((resolve, reject) => {
    const sent = request(clientUrl + target, {method, headers, agent: false}, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part;
      });
      const finish = (end: string): void => {
        const kept = Object.entries(response.headers).filter(([header]) => !NOT_OF_ETCD.includes(header));
        const received = Object.fromEntries(kept) as OldResponse['headers'];
        resolve({status: response.statusCode ?? 0, headers: received, body: text + end});
      };
      const timer = setTimeout(() => {
        finish(STILL_OPEN);
        response.destroy();
      }, OPEN_MS);
      response
        .on('error', () => undefined)
        .on('end', () => {
          clearTimeout(timer);
          finish('');
        });
    });
    sent.on('error', reject);
    sent.end(body);
  });
}

async function exchange(step: string): Promise<OldExchange> {
  const requests = requestsOf(step);
  if (typeof requests === 'number') {
    await sleep(requests * 1000);
    return [step];
  }
  const responses: Promise<OldResponse>[] = [];
  for (const one of requests) {
    if (responses.length > 0) await sleep(BEFORE_CHANGE_MS);
    responses.push(send(one));
  }
  return [step, ...(await Promise.all(responses))];
}

async function record(binary: string, release: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'transcript-'));
  const server = startEtcd(binary, flagsFor(release, join(directory, 'data')));
  try {
    await sleep(START_MS);
    const exchanges: OldExchange[] = [];
    for (const step of OLD_STEPS) exchanges.push(await exchange(step));
    const lines = exchanges.map((one) => `  ${JSON.stringify(one)}`);
    writeFileSync(join(FOLDER, `transcript-${release}.json`), `[\n${lines.join(',\n')}\n]\n`);
  } finally {
    server.kill();
    rmSync(directory, {recursive: true, force: true});
  }
}

const [folder, ...releases] = process.argv.slice(2);
if (folder === undefined || releases.length === 0) {
  console.error('usage: npm run tool -- transcripts FOLDER RELEASE…, where FOLDER has RELEASE/etcd');
  process.exit(2);
}
for (const release of releases) await record(join(folder, release, 'etcd'), release);
