// cluster/engines/binary/process-output.ts: what one real process prints: split into lines, and its end kept to say why it
// has exited.

/** A panic with the stacks of all goroutines fits several times. */
const KEPT_LINES_MAX = 4_000;
/** A longer line is passed on in parts. */
const LINE_LENGTH_MAX = 1 << 20;
const STACK_LINES_MAX = 60;
const START_OF_STACK = /^goroutine \d+ .*\[.*\]:$/;

export class ProcessOutput {
  private readonly receive: ((line: string) => void) | undefined;
  private lines: string[] = [];
  private partial = '';

  constructor(receive: ((line: string) => void) | undefined) {
    this.receive = receive;
  }

  write(text: string): void {
    // Only the new text is searched, so that output without newlines costs linear time too.
    const lines = text.split('\n');
    lines[0] = this.partial + lines[0];
    this.partial = lines.pop() ?? '';
    if (this.partial.length > LINE_LENGTH_MAX) {
      lines.push(this.partial);
      this.partial = '';
    }
    for (const line of lines) {
      this.lines.push(line);
      this.receive?.(line);
    }
    if (this.lines.length > 2 * KEPT_LINES_MAX) this.lines = this.lines.slice(-KEPT_LINES_MAX);
  }

  /** The last line may lack its newline. */
  end(): void {
    if (this.partial !== '') this.write('\n');
  }

  get text(): string {
    return [...this.lines, this.partial].join('\n');
  }

  get stack(): string | undefined {
    return stackIn(this.lines);
  }
}

/** Of the goroutine that has panicked, which Go prints first. Undefined: there was no panic. */
export function stackIn(lines: readonly string[]): string | undefined {
  const start = lines.findIndex((line) => START_OF_STACK.test(line));
  if (start < 0) return undefined;
  const end = lines.indexOf('', start);
  return lines.slice(start, Math.min(end < 0 ? lines.length : end, start + STACK_LINES_MAX)).join('\n');
}
