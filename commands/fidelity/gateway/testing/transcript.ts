// commands/fidelity/gateway/testing/transcript.ts: what one member answers to requests.ts, without what differs from run to run.
import {isAtLeast} from '../../../../library/run/is-at-least.ts';
import type {Probe} from '../../boundaries/probe.ts';
import {answerOf} from '../../boundaries/probe.ts';
import type {GatewayRow} from './requests.ts';
import {GATEWAY_ROWS} from './requests.ts';

const HEADERS = [
  'content-type',
  'allow',
  'www-authenticate',
  'grpc-metadata-content-type',
  'access-control-allow-origin',
];

/** Spaces that protojson adds by chance; then ids, terms, sizes, hashes, URLs, tokens and seconds that are left. */
const plain = (body: string): string =>
  body
    .replace(/, (?=["{])/g, ',')
    .replaceAll('proto:\u00a0', 'proto: ')
    .replace(/"cluster_id":"\d+","member_id":"\d+"/g, 'IDS')
    .replace(/"(raft_term|raft\w+|dbSize|dbSizeInUse|leader|token)":"[^"]+"/g, '$1')
    .replace(/"ID":"\d+"(?=,"name")|"hash":\d+|http:\/\/[^"]+|"TTL":"\d+"(?=,"grantedTTL")/g, '…');

const rowName = ({method = 'POST', path, body = '', headers}: GatewayRow): string =>
  [method, path, body, headers === undefined ? '' : JSON.stringify(headers)].join(' ').trim();

/** Each answer with its request, so that a difference can be read. */
export const byRow = (answers: readonly string[]): string[] =>
  GATEWAY_ROWS.map((row, at) => `${rowName(row)} -> ${answers[at]}`);

/** One answer for each row. `etcd`: the path of a real binary. `fixes`: changes of the ledger that the simulated build has. */
export async function transcriptOf(
  release: string,
  {etcd, fixes = []}: {readonly etcd?: string; readonly fixes?: readonly string[]} = {},
): Promise<string[]> {
  const prefix = isAtLeast(release, '3.4') ? '/v3/' : '/v3beta/';
  const answers: string[] = [];
  const show: Probe['show'] = async ({cluster, raw}) => {
    await cluster.healthy();
    const calls = await raw();
    // 3.6 sets the version of its storage a moment after that of the cluster.
    await cluster.eventually(async () => !/not_decided|unknown/.test((await calls.http('/version')).body));
    let token = '';
    for (const {method = 'POST', path, body = '', headers: given = {}, messages = Infinity, since} of GATEWAY_ROWS) {
      if (since !== undefined && !isAtLeast(release, since)) {
        answers.push('not sent');
        continue;
      }
      const headers = Object.fromEntries(
        Object.entries(given).map(([name, text]) => [name, text.replace('TOKEN', token)]),
      );
      const request = {method, target: path.startsWith('/') ? path : prefix + path, headers, body};
      const answer = await calls.exchange(request, (text) => text.split('}\n').length > messages);
      token = /"token":"(.*?)"/.exec(answer.body)?.[1] ?? token;
      const read = answer.body.split(/(?<=\}\n)/).slice(0, messages);
      const shown = HEADERS.flatMap((name) => answer.headers[name] ?? []);
      answers.push(`${answer.status} [${shown.join(' | ')}] ${plain(read.join(''))}`);
    }
  };
  const probe = {show, fixes};
  await answerOf(probe, release, etcd === undefined ? undefined : {[release]: etcd});
  return answers;
}
