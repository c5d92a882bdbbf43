// explain/bug-report/outline.ts: the steps of a script in one sentence, which tells the reader of an entry when its failure comes.

import {counted} from '../../reports/format.ts';
import {fieldsIn} from '../cause/triggers.ts';
import type {Action, ActionOf, Request} from '../script/script.ts';
import type {FailingScript} from './failing-script.ts';
import type {Result} from './play-script.ts';

const STEPS_MAX = 9;
/** They only make data, so a long outline loses them first. */
const PLAIN = /^(?:\d+ × )?(?:Put|Range|Txn|DeleteRange|LeaseGrant|Watch)$/;
/** In other services, each request has all its fields. */
const HAS_OPTIONS = /^(?:KV|Watch)\//;

function requestText({rpc, request}: Pick<Request, 'rpc' | 'request'>): string {
  const fields = new Set(HAS_OPTIONS.test(rpc) ? fieldsIn(request).map((path) => path.at(-1)) : []);
  for (const shape of ['create_request', 'success', 'failure', 'compare']) fields.delete(shape);
  return `${rpc.replace(/.*\//, '')}${fields.size === 0 ? '' : ` {${[...fields].join(', ')}}`}`;
}

const throughText = ({through: {program, flags = {}}}: ActionOf<'start-proxy'>): string =>
  `through ${program}${flags['package'] === undefined ? '' : `/${flags['package']}`}`;

/** Undefined: it only waits or looks. `right`: its result on correct members. */
function stepOf(action: Action, right: Result | undefined): string | undefined {
  const rejected = right?.kind === 'rejected' ? ', which is rejected' : '';
  switch (action.do) {
    case 'start':
      return `start ${action.starts.map(({member}) => member).join(' and ')}`;
    case 'start-proxy':
      return throughText(action);
    case 'stop':
      return `${action.signal === 'SIGKILL' ? 'kill' : 'stop'} ${action.member}`;
    case 'signal':
      return `${action.signal === 'SIGSTOP' ? 'pause' : 'resume'} ${action.member}`;
    case 'cut':
      return action.links.length === 0 ? 'the partition ends' : 'a partition';
    case 'isolate':
      return action.isOn ? 'it loses its connections' : 'it connects again';
    case 'call':
    case 'watch':
      return `${requestText(action)}${rejected}`;
    case 'burst':
      return action.losesResponse === true
        ? `${requestText(action)}, whose response is lost`
        : `${action.count} of ${requestText(action)} at once${action.timeoutUs === undefined ? '' : ', with a timeout'}`;
    case 'http':
      return `${action.method} ${action.path}${rejected}`;
    case 'connect':
      return 'a raw connection';
    case 'load':
    case 'judge':
      return `from now on, ${requestText(action)} again and again`;
    case 'rounds':
      return 'repeatedly';
    default:
      return undefined;
  }
}

function withCounts(steps: readonly string[]): string[] {
  const runs: string[][] = [];
  for (const step of steps)
    if (runs.at(-1)?.[0] === step) runs.at(-1)?.push(step);
    else runs.push([step]);
  return runs.map(([step = '', ...more]) => (more.length === 0 ? step : `${more.length + 1} × ${step}`));
}

/** `flags`: those of its members. Undefined: the script begins with files, which say more than its steps. */
export function outlineOf(
  {actions, correct}: Pick<FailingScript, 'actions' | 'correct'>,
  flags: readonly string[],
): string | undefined {
  const [first] = actions;
  if (first?.do !== 'start' || actions.some((action) => action.do === 'unpack')) return undefined;
  const all = withCounts(actions.flatMap((action, at) => (at === 0 ? [] : (stepOf(action, correct[at]) ?? []))));
  const telling = all.length > STEPS_MAX ? all.filter((step, at) => at === all.length - 1 || !PLAIN.test(step)) : all;
  const shown = telling.length > STEPS_MAX ? [...telling.slice(0, 2), '…', ...telling.slice(3 - STEPS_MAX)] : telling;
  const cluster = `${counted(first.starts.length, 'member')}${flags.length === 0 ? '' : ` with ${flags.join(' ')}`}`;
  return `Steps: ${[cluster, ...shown].join('; ')}`;
}
