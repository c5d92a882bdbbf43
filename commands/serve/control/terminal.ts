// commands/serve/control/terminal.ts: reads commands from standard input.
import {execFileSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {createInterface} from 'node:readline';

/** Does a terminal send its keys, Ctrl-C too, to this process? Not after `etcdsim serve &`. */
export function isInForeground(): boolean {
  if (process.platform === 'win32') return true;
  try {
    if (process.platform === 'linux') {
      // The name of the program may have spaces, and ends with the last parenthesis.
      const [, , group, , , foreground] = readFileSync('/proc/self/stat', 'utf8')
        .replace(/^.*\) /s, '')
        .split(' ');
      return group === foreground;
    }
    const groups = execFileSync('ps', ['-o', 'pgid=', '-o', 'tpgid=', '-p', `${process.pid}`], {encoding: 'utf8'});
    return new Set(groups.trim().split(/\s+/)).size === 1;
  } catch {
    return false;
  }
}

/**
 * Calls `execute` for each line, and returns what ends that. Lines of a file or a pipe are executed one after the other. A line that is typed is
 * executed at once, so that the user can cause a fault during an upgrade. The end of the input ends nothing.
 */
export function readCommands(execute: (line: string) => Promise<void>): () => void {
  const isTyped = process.stdin.isTTY === true;
  // A read would stop a job in the background (SIGTTIN).
  if (isTyped && !isInForeground()) return () => undefined;
  let before = Promise.resolve();
  let isOpen = true;
  const lines = createInterface({input: process.stdin, terminal: false});
  lines.on('error', () => undefined); // as under nohup, which gives an input that cannot be read
  lines.on('line', (line) => {
    if (/^\s*(#|$)/.test(line)) return;
    if (isTyped) void execute(line);
    else before = before.then(() => (isOpen ? execute(line) : undefined));
  });
  return () => {
    isOpen = false;
    lines.close();
    process.stdin.destroy();
  };
}
