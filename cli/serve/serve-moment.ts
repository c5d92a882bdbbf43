// cli/serve/serve-moment.ts: `etcdsim serve run.json --at 12.4s`: the members of a recorded run as they were then, for reading.

import {onEndSignals} from '../../base/host/end-signals.ts';
import {InputError} from '../../base/input-error.ts';
import {runUserCommand} from '../../commands/serve/control/user-command.ts';
import type {MomentMember} from '../../commands/serve/session/moment.ts';
import {serveMoment} from '../../commands/serve/session/moment.ts';
import type {MomentWanted} from '../../commands/serve/session/recorded-moment.ts';
import {exactSeconds} from '../../deployment/files/member-disk.ts';
import {toUs} from '../../library/run/duration.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../exit-code.ts';
import {pauseBusy} from '../output/busy.ts';
import type {ServeGiven} from './serve-options.ts';
import {listenOptionsOf, withOptionNames} from './serve-options.ts';
import {ServeOutput} from './serve-output.ts';

/** What may be given with --at. The record says everything else. `check` is always set, and nothing is checked. */
const TAKEN = ['at', 'port', 'host', 'json', 'words', 'command', 'optionNames', 'check'];

/** Returns the exit code. */
export async function serveMomentCommand(given: ServeGiven): Promise<number> {
  const {words, command, json = false} = given;
  const [other] = Object.entries(given).find(([name, value]) => !TAKEN.includes(name) && String(value) !== '') ?? [];
  if (other !== undefined) {
    const option = other.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`);
    throw new InputError(`--${option} and --at cannot be combined: a moment of a record is only read`);
  }
  const [path] = words;
  if (path === undefined || words.length > 1)
    throw new InputError('--at needs one record and no flags, as in etcdsim serve run.json --at 12.4s');
  const {close, ...moment} = await serveMoment(path, momentOf(given.at ?? ''), listenOptionsOf(given)).catch(
    withOptionNames,
  );
  pauseBusy();
  const {line} = new ServeOutput(json, command !== undefined);
  const endpoints = moment.endpoints.join();
  const signalled = command === undefined ? new Promise((done) => onEndSignals(done)) : undefined;
  for (const text of [
    `${path} at ${exactSeconds(moment.atUs)}, for reading:`,
    ...moment.members.map(memberLine),
    ...moment.notes,
  ])
    line(text);
  if (command === undefined) line(`export ETCDCTL_ENDPOINTS=${shellWord(endpoints)}\nReady. Ctrl-C ends it.`);
  if (json) console.log(JSON.stringify({kind: 'ready', ...moment}));
  try {
    await signalled;
    const end = command && (await runUserCommand(command, {ETCDCTL_ENDPOINTS: endpoints}, json ? 2 : 1).ended);
    return end === undefined || end.exitCode === 0 ? EXIT_OK : EXIT_VIOLATION;
  } finally {
    await close();
  }
}

function momentOf(text: string): MomentWanted {
  if (text === 'failure') return text;
  if (/^\d+(\.\d+)?(us|ms|s|m|h)$/.test(text)) return toUs(text as `${number}s`, '--at');
  throw new InputError(`--at ${text}: takes a time of the run such as 12.4s, or failure`);
}

function memberLine({name, clientUrl, release, wasDown, wasLeader, revision}: MomentMember): string {
  const facts = [
    revision === undefined ? 'cannot be read' : `revision ${revision}`,
    ...(wasLeader ? ['leader'] : []),
    ...(wasDown ? ['down: as its next start finds it'] : []),
  ];
  return `${name}  ${clientUrl}  ${release}  ${facts.join(', ')}`;
}
