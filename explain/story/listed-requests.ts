// explain/story/listed-requests.ts: the requests that a plan lists, in lines for people.

import type {Experiments, Move} from '../../cluster/experiments/experiment-schema.ts';
import {fieldsOf} from '../../cluster/generator/bindings.ts';
import type {Reference} from '../../cluster/generator/call-sequence.ts';
import type {Plain} from '../../cluster/generator/codec.ts';
import type {ApiCall, PlannedCall, RequestGroup} from '../../cluster/requests/request-schema.ts';
import {counted, listed} from '../../reports/format.ts';

const LINES_MAX = 40;
const NAMES_MAX = 4;
const TEXT_LENGTH_MAX = 60;

const msText = (us: number): string => `${us / 1_000} ms`;

function referenceText(reference: Reference): string {
  switch (reference.$) {
    case 'rev': {
      const {from, plus} = reference;
      const offset = plus === 0 ? '' : ` ${plus < 0 ? '-' : '+'} ${Math.abs(plus)}`;
      return `${from === 'head' ? 'newest' : 'compacted'} revision${offset}`;
    }
    case 'v2-index':
      return `newest index + ${reference.plus}`;
    case 'member':
      return `id of m${reference.index + 1}`;
    case 'url':
      return `peer URL of m${reference.of + 1}`;
    case 'added':
      return `member ${reference.slot}`;
    case 'repeat':
      return `${reference.count} times ${JSON.stringify(reference.text)}`;
    case 'numbered':
      return `${JSON.stringify(reference.text)} and a new number`;
    default:
      return `${reference.$} ${reference.slot}`;
  }
}

function valueText(value: Plain): string {
  if (Array.isArray(value)) return `[${value.map(valueText).join(', ')}]`;
  if (typeof value === 'string' && value.length > TEXT_LENGTH_MAX)
    return `${JSON.stringify(value.slice(0, TEXT_LENGTH_MAX))}… (${value.length} bytes)`;
  const fields = fieldsOf(value);
  if (fields === undefined) return JSON.stringify(value);
  if ('$' in fields) return `<${referenceText(fields as unknown as Reference)}>`;
  const parts = Object.entries(fields).map(([name, item]) => `${name}: ${valueText(item)}`);
  return `{${parts.join(', ')}}`;
}

function optionsOf(call: ApiCall): string[] {
  const own =
    call.op === 'send'
      ? [`on stream ${call.stream}`, call.windowBytes && `the client takes only ${call.windowBytes} bytes`]
      : [
          call.times && `${call.times} at once`,
          call.timeoutUs && `cancelled after ${msText(call.timeoutUs)}`,
          call.detached && 'without waiting',
          call.bind && `gives <${call.bind.kind} ${call.bind.slot}>`,
        ];
  const user = call.as === undefined || call.as === 'auto' ? undefined : `as ${call.as}`;
  return [user, call.requireLeader && 'requires a leader', ...own].filter((one) => typeof one === 'string');
}

function callText(call: PlannedCall): string {
  switch (call.op) {
    case 'sleep':
      return `wait ${msText(call.us)}`;
    case 'http':
      return `GET ${call.path}`;
    case 'read':
      return `take ${call.bytes} bytes from stream ${call.stream} of ${call.rpc}`;
    case 'close':
      return `${call.how === 'half' ? 'stop sending on' : 'cancel'} stream ${call.stream} of ${call.rpc}`;
    default:
      return [`${call.rpc} ${valueText(call.request ?? {})}`, ...optionsOf(call)].join(', ');
  }
}

function targetText({target}: RequestGroup): string {
  switch (target.who) {
    case 'named':
      return target.names.join(' and ');
    case 'followers':
      return counted(target.count, 'follower');
    case 'members':
      return counted(target.count, 'member');
    default:
      return {all: 'each member', leader: 'the leader', 'next-leader': 'the next leader', same: 'that member'}[
        target.who
      ];
  }
}

function momentText({atUs, when, repeats}: RequestGroup): string {
  const time = `${(atUs / 1_000_000).toFixed(3)} s`;
  if (when === undefined) return `at ${time}`;
  const {step, label = step, state, afterUs = 0} = when;
  const awaited = [label && `the step ${label}`, state && `${repeats ? 'each' : 'the first'} "${state}"`];
  const what = awaited.filter((one) => one !== undefined).join(' and ');
  return `from ${time} on, ${afterUs > 0 ? `${msText(afterUs)} after` : 'at'} ${what}`;
}

function moveLines(move: Move, to: string): string[] {
  if (move.do === 'command') return [`${move.name}: ${[move.program, ...move.args].join(' ')}`];
  if (move.do !== 'requests') return [move.name];
  const member = move.member === 'all' ? 'each member' : (move.server ?? move.member ?? to);
  const repeated = move.everyUs === undefined ? '' : `, every ${msText(move.everyUs)} in the background`;
  return [`${move.name}, to ${member}${repeated}:`, ...move.calls.map((call) => `  ${callText(call)}`)];
}

/** All that an experiment does, in its order. `isShort`: the past and the final reads only by their names. */
export function listedMoves({opening, list}: Experiments, isShort: boolean): string[] {
  return list.flatMap(({member, past, moves, looks, hold, failedCall}) => {
    const linesOf = (some: readonly Move[]): string[] => some.flatMap((move) => moveLines(move, member));
    const around = (title: string, some: readonly Move[]): string[] => {
      if (some.length === 0) return [];
      const names = some.filter((move) => move.do !== 'wait').map(({name}) => name);
      const more = names.length > NAMES_MAX ? [`${names.length - NAMES_MAX} more`] : [];
      return isShort
        ? [`${title}: ${listed([...names.slice(0, NAMES_MAX), ...more])}`]
        : [`${title}:`, ...linesOf(some).map((line) => `  ${line}`)];
    };
    const own = moves.flatMap((move, at) => [
      ...linesOf([move]),
      ...(at === failedCall?.move
        ? [`FAIL ${failedCall.call} on ${failedCall.member}, at pass ${failedCall.hit}`]
        : []),
      ...(at === hold?.move
        ? [
            `HOLD the goroutine of ${hold.member} that reaches ${hold.line}${hold.hit > 1 ? `, at pass ${hold.hit}` : ''}`,
          ]
        : []),
      ...(hold !== undefined && at === hold.move + hold.during ? ['RELEASE that goroutine'] : []),
    ]);
    return [...around('before', [...opening, ...past]), ...own, ...around('afterwards', looks)];
  });
}

/** A line for each group, and below it an indented one for each call. */
export function listedRequests(groups: readonly RequestGroup[]): string[] {
  const lines = groups.flatMap((group) => [
    `${momentText(group)}, to ${targetText(group)}:`,
    ...group.calls.map((call) => `  ${callText(call)}`),
  ]);
  const rest = lines.length - LINES_MAX;
  return rest <= 0 ? lines : [...lines.slice(0, LINES_MAX), `and ${counted(rest, 'more line')}; the plan has them all`];
}
