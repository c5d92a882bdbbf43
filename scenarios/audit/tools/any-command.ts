// scenarios/audit/tools/any-command.ts: tests that hold for each subcommand of etcdctl. Subcommands, arguments and flags come from
// the help of the build, so a new one needs no change here.

import {must} from '../../../base/assert.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {usualValueOf} from '../../../cluster/engines/binary/tool-arguments.ts';
import {namesIn, type Subcommand, subcommandIn} from '../../../cluster/engines/binary/tool-help.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {Bench, Command} from './bench.ts';

/** By their help, these run until they are interrupted, or for as long as their work takes. */
const LONG_RUNNING = /^(?:watch|lock|elect|make-mirror|check|snapshot|lease keep-alive)\b/;
/** They ask no member. */
const OFFLINE = /^(?:help|completion|options|version)$/;
/** They would end the member, or load it for a minute. */
const NOT_RUN = /^(?:check|member remove|member update|downgrade)\b/;

const EDGE_VALUES = ['', '0', '-1', '9223372036854775807', '18446744073709551615', 'x'];
const COMMAND_COUNT = 3;
const TIMEOUT_US = 200_000;
/** etcdctl has one timeout for its connection and login, and one for each request. */
const TIMEOUTS_MAX = 8;

function* drawSubcommand(bench: Bench, excluded: RegExp): Fiber<Subcommand & {readonly usage: string}> {
  for (let words: string[] = []; ;) {
    const {output} = yield* bench.succeed({program: 'etcdctl', words, args: ['--help']});
    const names = namesIn(output);
    if (names.length === 0) return {...subcommandIn(output, words), usage: output.split(/usage:\s*/i)[1] ?? ''};
    const longer = names.map((name) => [...words, ...name]);
    const allowed = longer.filter((one) => ![OFFLINE, excluded].some((pattern) => pattern.test(one.join(' '))));
    words = bench.random.pick(allowed);
  }
}

const usualArguments = ({placeholders}: Subcommand): string[] => placeholders.map((name) => usualValueOf(name));

function withDrawnOptions(bench: Bench, {words, placeholders, flags}: Subcommand): Command {
  const valueFor = (name: string): string => (bench.oneIn(3) ? bench.random.pick(EDGE_VALUES) : usualValueOf(name));
  const options = flags
    .filter(() => bench.oneIn(3))
    .map(({name, takesValue}) => (takesValue ? `--${name}=${valueFor(name)}` : `--${name}`));
  const format = bench.random.pick(['simple', 'json', 'fields', 'table', 'protobuf']);
  return {program: 'etcdctl', words, args: [...options, `--write-out=${format}`, '--', ...placeholders.map(valueFor)]};
}

export function* drawOptions(bench: Bench): Fiber<void> {
  const subcommand = yield* drawSubcommand(bench, NOT_RUN);
  for (let count = 0; count < COMMAND_COUNT; count++) {
    const command = withDrawnOptions(bench, subcommand);
    if (LONG_RUNNING.test(subcommand.words.join(' '))) {
      const started = bench.start(command);
      yield* bench.awaitEnd(started, SECOND_US / 2);
      bench.reportCrash(started);
    } else yield* bench.run(command);
  }
}

const SHORT_ONES = new RegExp(`${NOT_RUN.source}|${LONG_RUNNING.source}`);

/** Somebody who writes `defrag HOST` or `put key two words` must not be told that it has worked. */
export function* addArgument(bench: Bench): Fiber<void> {
  const subcommand = yield* drawSubcommand(bench, SHORT_ONES);
  const [usage = ''] = subcommand.usage.split('\n');
  const optionalCount = usage.match(/\[(?!options\]|flags\])/g)?.length ?? 0;
  const extra = Array.from({length: optionalCount + 1}, () => 'z');
  const args = [...usualArguments(subcommand), ...extra];
  const {how, tool, line} = yield* bench.run({program: 'etcdctl', words: subcommand.words, args});
  if (how === 'succeeded') bench.report(finding('tool-ignores-argument', {tool, line, usage: usage.trim()}));
}

/** No write ends while the disks stand still, and no member times out that soon. */
export function* stallMembers(bench: Bench): Fiber<void> {
  const {port, members} = bench.auditor.site;
  const subcommand = yield* drawSubcommand(bench, SHORT_ONES);
  const machines = members.all.map(({name}) => must(port.machines, 'the clock is virtual').machine(name));
  const stalls = machines.map(({disk}) => disk.inject({kind: 'stalled'}));
  const timeouts = ['command', 'dial'].map((name) => `--${name}-timeout=${TIMEOUT_US / 1_000}ms`);
  const started = bench.start({
    program: 'etcdctl',
    words: subcommand.words,
    args: [...timeouts, ...usualArguments(subcommand)],
  });
  const {how, tool, line} = yield* bench.awaitEnd(started, TIMEOUTS_MAX * TIMEOUT_US);
  for (const stall of stalls) stall.lift();
  bench.reportCrash(started);
  if (how === 'running') bench.report(finding('tool-ignores-timeout', {tool, line, us: TIMEOUTS_MAX * TIMEOUT_US}));
}
