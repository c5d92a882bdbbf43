// history/readers/lines.ts: splits chunks of text into numbered lines, and reports invalid ones.
// Guarantee: a line may be split anywhere between chunks; memory is limited to one line and the current chunk; binary
// data is an error at its first line.

import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';

/** Takes a file's text in pieces, and returns its contents. */
export interface HistoryReader<Result> {
  /** Throws InputError at the first line that cannot be used. */
  push(chunk: string): void;
  finish(): Result;
}

/** Passes each line that is not blank (without its end) and its number, from 1, to `take`. */
export class LineSplitter {
  private readonly place: string;
  private readonly take: (line: string, number: number) => void;
  private rest: string[] = [];
  private restSize = 0;
  private number = 0;

  constructor(place: string, take: (line: string, number: number) => void) {
    this.place = place;
    this.take = take;
  }

  push(chunk: string): void {
    let start = 0;
    for (;;) {
      const end = chunk.indexOf('\n', start);
      if (end < 0) break;
      this.emit(chunk.slice(start, end));
      start = end + 1;
    }
    if (start >= chunk.length) return;
    this.restSize += chunk.length - start;
    this.rest.push(start === 0 ? chunk : chunk.slice(start));
    if (this.restSize > LIMITS.historyLine.value) {
      if (this.rest.some(isBinary)) throw this.error(this.number + 1, 'binary content, not text');
      throw this.error(this.number + 1, `longer than the limit of ${limitText('historyLine')}`);
    }
  }

  /** The end of the text. A last line without a line end is valid, unless it matches `mayBeCut`: a longer line would mean something else. */
  finish(mayBeCut?: RegExp): void {
    if (this.rest.length > 0) {
      const line = this.rest.join('');
      if (mayBeCut?.test(line) === true)
        throw this.error(
          this.number + 1,
          `the line may be cut: no line end after ${quoteLine(line)}; add one if it is complete`,
        );
      this.emit('');
    }
    if (this.number === 0) throw new InputError(`${this.place}: line 1: empty file`);
  }

  /** The error that names a line. */
  error(number: number, reason: string): InputError {
    return new InputError(`${this.place}: line ${number}: ${reason}`);
  }

  private emit(tail: string): void {
    let line = tail;
    if (this.rest.length > 0) {
      this.rest.push(tail);
      line = this.rest.join('');
      this.rest = [];
      this.restSize = 0;
    }
    this.number++;
    if (line.charCodeAt(line.length - 1) === 13) line = line.slice(0, -1);
    if (isBinary(line)) throw this.error(this.number, 'binary content, not text');
    if (line.trim() !== '') this.take(line, this.number);
  }
}

/** Control characters but tab, CR, and the ESC of colours. */
export function isBinary(text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code < 32 && code !== 9 && code !== 13 && code !== 27) return true;
  }
  return false;
}

/** The start of a line for an error message, with an ellipsis where it was shortened. */
export function quoteLine(line: string): string {
  return JSON.stringify(line.length <= 60 ? line : `${line.slice(0, 60)}…`);
}
