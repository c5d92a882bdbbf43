// commands/debug/wording.ts: what etcdsim says between the lines of Delve.
import {printable} from '../../base/printable.ts';
import {exactSeconds, listed, someOf} from '../../reports/format.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {isOn, type Lifetime, type Machines} from '../../sim/linux/debugger/debug-session.ts';
import type {SourceRule} from './sources.ts';

/** As `--at` takes it. */
export const timeText = (us: number): string => exactSeconds(us).replace(' ', '');

export const timeLine = ({machine}: Lifetime, nowUs: number): string => `[${printable(machine)} at ${timeText(nowUs)}]`;

export const firstLine = ({machine}: Lifetime, nowUs: number, why: string): string =>
  printable(`${machine} is stopped at ${timeText(nowUs)}${why === '' ? '' : `, ${why}`}. The whole cluster waits.`);

/** What the clients of a headless Delve need to find the source. `commands`: the path of our first commands. */
export function clientLines(rules: readonly SourceRule[], commands: string): string[] {
  const paths = rules.map(({inBinary, here}) => ({from: here, to: inBinary}));
  return [
    `In another terminal: dlv connect ADDRESS --init ${shellWord(commands)}`,
    ...(paths.length === 0
      ? []
      : [`In the launch configuration of an editor: "substitutePath": ${JSON.stringify(paths)}`]),
    "An editor's Restart ends the session. To go back in time, run this command again with --at TIME.",
  ];
}

export const stopOptions = ({machine, fromUs}: Lifetime): string =>
  `--member ${shellWord(machine)} --at ${timeText(Math.max(fromUs, 1))}`;

const ENDS: Readonly<Record<NonNullable<Lifetime['how']>, string>> = {
  kill: 'was killed',
  'power-off': 'lost power',
  stop: 'has exited',
  panic: 'has exited with an error',
};

/** Delve's `restart` keeps the breakpoints, but also the binary. */
export function endLine(ended: Lifetime, next: Lifetime | undefined, command: string): string {
  const {machine, how, untilUs = 0, path} = ended;
  const back = '`restart` returns to the first stop.';
  if (how === undefined) return `The run has ended at ${timeText(untilUs)}. ${back}`;
  const end = `${machine} ${ENDS[how]} at ${timeText(untilUs)}`;
  if (next === undefined) return printable(`${end}, and does not start again. ${back}`);
  const way =
    next.path === path ? 'To go on in its next process: restart' : `Its next process has another binary: ${command}`;
  return printable(`${end}. ${way} ${stopOptions(next)}`);
}

/** Why no process of these machines runs at that time. `all`: the processes of the whole run. */
export function whyDown(machines: Machines, atUs: number, all: readonly Lifetime[]): string {
  const namesOf = (some: readonly Lifetime[]): string[] => [...new Set(some.map(({machine}) => machine))].sort();
  const own = all.filter((one) => isOn(machines, one));
  if (own.length === 0)
    return printable(
      `--member ${[machines].flat().join(', ')}: this run has processes only on ${listed(namesOf(all))}`,
    );
  const names = namesOf(own);
  const spans = own.map(({machine, fromUs, untilUs = fromUs}) => {
    const span = `from ${timeText(fromUs)} to ${timeText(untilUs)}`;
    return names.length === 1 ? span : `${span} (${machine})`;
  });
  const [is, runs] = names.length === 1 ? ['is', 'it runs'] : ['are', 'they run'];
  return printable(`--at ${timeText(atUs)}: ${listed(names)} ${is} down at that time; ${runs} ${someOf(spans, 8)}`);
}
