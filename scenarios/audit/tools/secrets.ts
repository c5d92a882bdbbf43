// scenarios/audit/tools/secrets.ts: no password and no valid token appears in the log of a member, or in the output of etcdctl.
// Members log what is slow or fails, so the requests are both.

import {must} from '../../../base/assert.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {AuthenticateResponse} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {callTo} from '../calls.ts';
import type {Bench} from './bench.ts';

const USER = 'etcdsim-tools';
const PASSWORDS = ['first-Zq7xK2', 'second-Vw4mJ9'] as const;
/** Longer than what etcd logs as a slow request. etcd: --warning-unary-request-duration. */
const STALL_US = 400_000;

/** The message of a line of zap. */
const messageIn = (line: string): string => /"msg":"([^"]*)"/.exec(line)?.[1] ?? 'a line without a message';

function* useSecrets(bench: Bench, secrets: Map<string, string>, stall: () => void): Fiber<string[]> {
  const {auditor, member} = bench;
  const [first, second] = PASSWORDS;
  const send = (...call: Parameters<typeof callTo>): Fiber<unknown> => auditor.answer(callTo(...call), {member});
  yield* auditor.enableAuth();
  stall();
  // The second one fails.
  for (const password of [first, first]) yield* send('Auth/UserAdd', {name: USER, password});
  stall();
  yield* send('Auth/UserChangePassword', {name: USER, password: second});
  yield* send('Auth/Authenticate', {name: 'no-such-user', password: second});
  stall();
  const {token} = yield* auditor.ask<AuthenticateResponse>('Auth/Authenticate', {name: USER, password: second});
  secrets.set(token, 'a token');
  stall();
  yield* auditor.attempt(callTo('KV/Put', {key: 'forbidden'}), {member, token});
  const [variables, login] = bench.random.pick([
    [{}, [`--user=${USER}:${second}`]],
    [{}, [`--user=${USER}`, `--password=${second}`]],
    [{ETCDCTL_USER: `${USER}:${second}`}, []],
    [{ETCDCTL_USER: USER, ETCDCTL_PASSWORD: second}, []],
  ] as const);
  const args = ['forbidden', ...login, ...(bench.oneIn(2) ? ['--debug'] : [])];
  const {output} = yield* bench.run({
    program: 'etcdctl',
    words: ['get'],
    args,
    variables,
    connection: [bench.endpoint],
  });
  return output.split('\n');
}

export function* lookForSecrets(bench: Bench): Fiber<void> {
  const {port, members} = bench.auditor.site;
  const machines = members.all.map(({name}) => must(port.machines, 'the clock is virtual').machine(name));
  const logged: string[] = [];
  for (const {log} of machines) log.reader = (text) => void logged.push(...text.split('\n'));
  const stall = (): void => {
    for (const {disk} of machines) {
      const fault = disk.inject({kind: 'stalled'});
      port.at(port.nowUs() + STALL_US, () => fault.lift());
    }
  };
  const secrets = new Map<string, string>(PASSWORDS.map((password) => [password, 'a password']));
  const printed = yield* useSecrets(bench, secrets, stall);
  for (const {log} of machines) log.reader = undefined;
  for (const [text, secret] of secrets) {
    const factsOf = (line: string): {secret: string; line: string} => ({
      secret,
      line: line.replaceAll(text, '<secret>'),
    });
    const byMessage = new Map(logged.filter((line) => line.includes(text)).map((line) => [messageIn(line), line]));
    for (const [message, line] of byMessage)
      bench.report(finding('secret-in-log', {...factsOf(line), place: `the log of a member, at "${message}"`}));
    const shown = printed.find((line) => line.includes(text));
    if (shown !== undefined)
      bench.report(finding('secret-in-output', {...factsOf(shown), place: 'the output of etcdctl'}));
  }
}
