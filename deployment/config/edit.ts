// deployment/config/edit.ts: removes, replaces and adds settings in the text of a file. All other characters stay.
import {quote} from 'shlex';
import {stringify} from 'yaml';
import {parseDuration} from '../../server-core/server/flag-values.ts';
import {keyOfFlag, typeOfKey} from './file-keys.ts';
import type {ConfigSetting, Source, Span} from './member-config.ts';
import {isOn} from './rules.ts';

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** A setting to be written. */
export interface NewSetting {
  readonly source: Source;
  /** As in ConfigSetting. */
  readonly written: string;
  /** As its source needs it: for a key, in YAML. */
  readonly value: string;
}

/** A flag as a source writes it; undefined: the configuration file of that release has no key for it. */
export function newSetting(source: Source, release: string, name: string, value: string): NewSetting | undefined {
  if (source === 'flag') return {source, written: `--${name}`, value};
  if (source === 'variable') return {source, written: `ETCD_${name.toUpperCase().replaceAll('-', '_')}`, value};
  const written = keyOfFlag(release, name);
  if (written === undefined) return undefined;
  const type = typeOfKey(release, name);
  if (type === 'bool') return {source, written, value: String(isOn(value))};
  if (type !== 'number') return {source, written, value: JSON.stringify(type === 'array' ? value.split(',') : value)};
  const duration = parseDuration(value);
  return {source, written, value: duration.kind === 'ok' ? String(duration.ns) : value};
}

export const settingText = ({source, written, value}: NewSetting): string =>
  `${written}${source === 'key' ? ': ' : '='}${value}`;

/** What stands before and after a span on its lines. */
function around(text: string, {start, end}: Span): {readonly before: string; readonly after: string} {
  const lineEnd = text.indexOf('\n', end);
  return {
    before: text.slice(text.lastIndexOf('\n', start - 1) + 1, start),
    after: text.slice(end, lineEnd < 0 ? undefined : lineEnd),
  };
}

/** Has it its lines to itself, so that they can be removed or repeated? */
function isAlone(text: string, span: Span): boolean {
  const {before, after} = around(text, span);
  const start = span.style === 'word' ? /^\s*(export\s+|Environment=)$/ : /^\s*(-\s+|export\s+)?$/;
  const isInBrackets = span.style === 'item' && !before.includes('-') && /^\s*[,\]}]/.test(text.slice(span.end));
  return start.test(before) && /^\s*(#.*)?$/.test(after) && !isInBrackets;
}

/** The setting in the style of `like`, which it replaces or follows. */
function rendered(text: string, like: Span, setting: NewSetting, isInSection: boolean): string {
  const {source, written, value} = setting;
  const old = text.slice(like.start, like.end);
  if (like.style === 'line')
    return `${written}=${/^\w+\s*=\s*["']/.test(old) || quote(value) !== value ? JSON.stringify(value) : value}`;
  if (like.shape === 'option') return `-e ${quote(settingText(setting))}`;
  if (like.style === 'word')
    return old.startsWith('"') ? JSON.stringify(settingText(setting)) : quote(settingText(setting));
  const isBlock = isAlone(text, like);
  if (like.shape === 'pair') return `${written}: ${JSON.stringify(value)}`;
  if (source === 'flag' || like.shape === 'assignment') {
    const word = `${written}=${source === 'key' ? value.replace(/^"(.*)"$/, '$1') : value}`;
    return isBlock && !/^["']/.test(old) ? stringify(word, {lineWidth: 0}).trim() : JSON.stringify(word);
  }
  const indent = ' '.repeat(around(text, like).before.length);
  if (source === 'variable')
    return old.startsWith('{')
      ? JSON.stringify({name: written, value})
      : `name: ${written}\n${indent}value: ${JSON.stringify(value)}`;
  const [section = '', key] = written.split('.');
  const pair = (name: string, content: string): string => `${isBlock ? name : JSON.stringify(name)}: ${content}`;
  if (key === undefined || isInSection) return pair(key ?? section, value);
  return isBlock ? `${section}:\n${indent}  ${key}: ${value}` : pair(section, `{${pair(key, value)}}`);
}

export const sectionOf = ({written, source}: Pick<ConfigSetting, 'written' | 'source'>): string =>
  source === 'key' && written.includes('.') ? (written.split('.')[0] ?? '') : '';

export const replacement = (text: string, old: ConfigSetting, span: Span, setting: NewSetting): Edit => ({
  start: span.start,
  end: span.end,
  text: rendered(text, span, setting, sectionOf(old) !== ''),
});

/** White space, also over continued lines. */
const gapBefore = (text: string, {start}: Span): string =>
  /(?:[ \t]|\\[ \t]*\n|\n(?=[ \t]*$))*$/.exec(text.slice(Math.max(0, start - 200), start))?.[0] ?? '';

export function removal(text: string, span: Span): Edit {
  const {start, end, style} = span;
  const {before, after} = around(text, span);
  if (isAlone(text, span))
    return {start: start - before.length, end: Math.min(text.length, end + after.length + 1), text: ''};
  if (style !== 'item') return {start: start - gapBefore(text, span).length, end, text: ''};
  const comma = /,\s*$/.exec(text.slice(0, start))?.[0];
  if (comma !== undefined) return {start: start - comma.length, end, text: ''};
  return {start, end: end + (/^\s*,\s*/.exec(text.slice(end))?.[0].length ?? 0), text: ''};
}

/** Adds a setting after another one. */
export function addition(text: string, other: ConfigSetting, span: Span, setting: NewSetting): Edit {
  const {before, after} = around(text, span);
  const added = rendered(text, span, setting, sectionOf(other) !== '');
  const at = (offset: number, gap: string): Edit => ({start: offset, end: offset, text: gap + added});
  if (isAlone(text, span)) return at(span.end + after.length, `\n${before}`);
  return at(span.end, span.style === 'item' ? ', ' : gapBefore(text, span) || ' ');
}

/** Edits must not overlap, except in what they remove. */
export function edited(text: string, edits: readonly Edit[]): string {
  let [result, done] = ['', 0];
  for (const edit of [...edits].sort((a, b) => a.start - b.start || a.end - b.end)) {
    result += text.slice(done, Math.max(done, edit.start)) + edit.text;
    done = Math.max(done, edit.end);
  }
  return result + text.slice(done);
}
