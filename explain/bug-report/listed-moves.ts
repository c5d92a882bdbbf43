// explain/bug-report/listed-moves.ts: the moves of an experiment, in lines for people.

import type {ApiCall, PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import {describeConnection} from '../../cluster/clients/requests/rude-bytes.ts';
import type {Experiments, Move} from '../../cluster/probes/experiments/experiment-schema.ts';
import {fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Reference} from '../../cluster/protocol/generator/call-sequence.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';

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
    case 'turn':
      return `${reference.plus}, and one more each time`;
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
      ? [
          `on stream ${call.stream}`,
          call.times && `${call.times} in a row`,
          call.windowBytes && `the client takes only ${call.windowBytes} bytes`,
        ]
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
    case 'connect':
      return `${describeConnection(call)}: ${valueText(call.sends)}`;
    case 'read':
      return `take ${call.bytes} bytes from stream ${call.stream} of ${call.rpc}`;
    case 'close':
      return `${call.how === 'half' ? 'stop sending on' : 'cancel'} stream ${call.stream} of ${call.rpc}`;
    default:
      return [`${call.rpc} ${valueText(call.request ?? {})}`, ...optionsOf(call)].join(', ');
  }
}

function moveLines(move: Move, to: string): string[] {
  if (move.do === 'command') return [`${move.name}: ${[move.program, ...move.args].join(' ')}`];
  if (move.do !== 'requests') return [move.name];
  const member = move.member === 'all' ? 'each member' : (move.server ?? move.through ?? move.member ?? to);
  const repeated = move.everyUs === undefined ? '' : `, every ${msText(move.everyUs)} in the background`;
  return [`${move.name}, to ${member}${repeated}:`, ...move.calls.map((call) => `  ${callText(call)}`)];
}

/** All that an experiment does, in its order. */
export function listedMoves({opening, list}: Experiments): string[] {
  return list.flatMap(({member, past, moves, looks, hold, failedCall}) => {
    const linesOf = (some: readonly Move[]): string[] => some.flatMap((move) => moveLines(move, member));
    const around = (title: string, some: readonly Move[]): string[] =>
      some.length === 0 ? [] : [`${title}:`, ...linesOf(some).map((line) => `  ${line}`)];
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
