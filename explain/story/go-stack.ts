// explain/story/go-stack.ts: Go stacks for a story: read from the text of a panic, and cut to what a reader needs.
import {inPackages, LOGGERS} from '../../base/go-packages.ts';
import {plainFunctionName} from '../../history/findings/crash-site.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {StoryEvent, StoryFrame} from '../../reports/story/story.ts';
import {shortName} from '../../sim/linux/executable/go-table.ts';

/** Frames in which nothing is decided: they raise or log a panic, make a system call, or start a goroutine. */
const OF_PANIC = /^(?:panic$|runtime\.(?:goexit|gopanic))/;
const isOutput = inPackages('system calls', 'other logs', ...LOGGERS);
/** Go's library and the helpers through which every write, sync and line of the log goes. */
const isHelper = inPackages('runtime', 'system calls', 'files', 'locks', ...LOGGERS);
const FURTHER_HELPERS = /^bbolt\.|\(\*zapRaftLogger\)/;
const FRAMES_SHOWN = 8;

export const isOfEtcd = ({name}: Pick<StoryFrame, 'name'>): boolean => !isHelper(name) && !FURTHER_HELPERS.test(name);

/** gRPC's generated code has a function such as `_KV_Range_Handler` on the stack of each request. */
export const hasCrashedIn = (rpc: string, findings: readonly Pick<Finding, 'stack'>[]): boolean =>
  findings.some(({stack = ''}) => stack.includes(`._${rpc.replace('/', '_')}_Handler`));

/** Go prints two lines for each frame: the call with its arguments, and the place. */
export function framesIn(text: string): StoryFrame[] {
  return [...text.matchAll(/^(\S+)\([^()\n]*\)\n\t(.+):(\d+)/gm)].map(([, name = '', file = '', line]) => ({
    name: shortName(name),
    file,
    line: Number(line),
  }));
}

/** The innermost frames, and every changed one. A file keeps only its folder, because the rest differs between builds. */
export function shownFrames(frames: readonly StoryFrame[], changed: readonly string[]): StoryFrame[] {
  return frames
    .filter(({name}) => !OF_PANIC.test(name) && !isOutput(name))
    .map(({name, file, line}) => ({
      name,
      file: file.split('/').slice(-2).join('/'),
      line,
      ...(changed.includes(name) ? {isChanged: true} : {}),
    }))
    .filter(({isChanged}, depth) => depth < FRAMES_SHOWN || isChanged === true);
}

export const withShownFrames = (events: readonly StoryEvent[], changed: readonly string[] = []): StoryEvent[] =>
  events.map(({stack, ...event}) => ({...event, ...(stack && {stack: shownFrames(stack, changed)})}));

/** Further out, the frames depend on settings and on the way in, such as authentication or a proxy. */
const TELLING_FRAMES = 3;

/** Two crashes in one function can be different bugs if other callers or other RPCs have led there. */
export function isSameStack(one = '', other = ''): boolean {
  const outline = (stack: string): string => {
    const [crashed = ''] = stack.split(/\n\n(?=goroutine )/).filter((part) => framesIn(part).length > 0);
    const names = shownFrames(framesIn(crashed).filter(isOfEtcd), []).map(({name}) => plainFunctionName(name));
    return [...names.slice(0, TELLING_FRAMES), /\._\w+_Handler/.exec(crashed)?.[0]].join();
  };
  return outline(one) === outline(other);
}
