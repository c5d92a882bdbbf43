// sim/linux/testing/compared-calls.ts: the runs of the program in calls/, whose output is compared with that on Linux.
import type {ProgramRun} from './run-program.ts';

export const COMPARED_CALLS: readonly string[] = ['files', 'locks', 'sockets', 'epoll', 'timers', 'machine'];

export const callsRun = (path: string, part: string, seedCount = 20): ProgramRun => ({
  path,
  argv: ['calls', part, '1', String(seedCount)],
  isFullMachine: true,
  guardsSelects: true,
});

/** The lines of both that lead up to their first difference, or all. Later lines follow from that one. */
export function upToDifference(...outputs: readonly [emulated: string, native: string]): string[][] {
  const [lines = [], wanted = []] = outputs.map((text) => text.split('\n'));
  const differs = wanted.findIndex((line, at) => line !== lines[at]);
  return [lines, wanted].map((all) => (differs < 0 ? all : all.slice(Math.max(0, differs - 25), differs + 1)));
}
