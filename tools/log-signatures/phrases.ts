// tools/log-signatures/phrases.ts: the parts of etcd's warnings and errors that are the same in every cluster.
import {isAboutFlags} from '../../cluster/engines/binary/last-words.ts';
import {isLongEnough} from '../../deployment/examination/logs/phrase-search.ts';

export interface Complaint {
  readonly text: string;
  /** It only says what etcd was doing; the reason is in another field of its line. */
  readonly isHeading?: boolean;
  /** A client has received it. */
  readonly isReceived?: boolean;
  /** The process ends with it. */
  readonly isFatal: boolean;
}

const CAPNSLOG = /^\S+ \S+ ([WEC]) \| (?:[\w/.-]+: )?(.*)$/;
/** Without a logger: from Go's runtime, and from its parser of flags. */
const BARE = /^(?:panic: |fatal error: |unexpected fault address|flag provided but|invalid value )/;
const ZAP_LEVELS = /^(?:warn|error|dpanic|panic|fatal)$/;

function complaintsInLine(line: string): Complaint[] {
  if (BARE.test(line)) return [{text: line, isFatal: true}];
  const [, level, plain = ''] = CAPNSLOG.exec(line) ?? [];
  if (level !== undefined) return [{text: plain, isFatal: level === 'C' || isAboutFlags(line)}];
  if (!line.startsWith('{"level"')) return [];
  const fields = JSON.parse(line) as Readonly<Record<string, unknown>>;
  if (!ZAP_LEVELS.test(String(fields['level']))) return [];
  const isFatal = /^(?:panic|fatal)$/.test(String(fields['level'])) || isAboutFlags(line);
  const reasons = ['error', 'panic', 'reason'].map((name) => fields[name]).filter((one) => typeof one === 'string');
  const isHeading = reasons.length > 0;
  return [
    {text: String(fields['msg']), isHeading, isFatal: isFatal && !isHeading},
    ...reasons.map((text) => ({text, isFatal})),
  ];
}

/** `client`: each of its lines is an error. */
export const complaintsIn = (log: string, member: string): Complaint[] =>
  log
    .split('\n')
    .flatMap((line) => (member === 'client' ? {text: line, isFatal: false, isReceived: true} : complaintsInLine(line)));

/** Quoted texts, lists, and words with a digit, a path or a value. Versions of the API, X.509 and "I/O" are constant. */
const VARIABLE =
  /"[^"]*"|'[^']*'(?!\w)|\[[^\]]*\]|\{.*\}|(?<![^\s(])(?!(?:v[23]|input\/output|i\/o)\b)[^\s()]*[\d/=][^\s()]*/g;
/** Errors are wrapped in others, in different ways in each release. */
const BETWEEN_PARTS = /\0|[:;,.?] |[()"\n\u00a0]|[^ -~]/;

const LENGTH_MIN = 12;
/** A shorter phrase can occur in any log by chance. */
const DISTINCT_LENGTH = 21;

/** A short phrase counts only if it is the innermost error, or the best that its text has. */
export function phrasesIn({text, isHeading = false}: Complaint): string[] {
  const parts = text
    .replace(VARIABLE, '\0')
    .split(BETWEEN_PARTS)
    .map((part) => part.toLowerCase().replace(/^[^a-z-]+|[^a-z\d]+$/g, ''));
  const distinct = parts.filter((part) => part.length >= DISTINCT_LENGTH);
  const last = parts.at(-1) ?? '';
  const longest = parts.reduce((best, part) => (part.length > best.length ? part : best));
  const short = isHeading ? [] : [last, longest].filter((part) => part.length < DISTINCT_LENGTH);
  // The package before it tells "walpb: crc mismatch" from "snap: crc mismatch".
  const withPackage = (part: string): string => {
    const longer = `${parts[parts.lastIndexOf(part) - 1]}: ${part}`;
    return /^(?!panic)[a-z]+: /.test(longer) && text.toLowerCase().includes(longer) ? longer : part;
  };
  // A client gets an error with more words than the one that a healthy member logs.
  const whole = /^etcdserver: [a-z ]+: [a-z ]+$/.test(text) ? [text] : [];
  return [...whole, ...distinct, ...short.filter((part) => part.includes(' ')).map(withPackage)].filter(
    (part) => part.length >= LENGTH_MIN && isLongEnough(part) && part.includes(' '),
  );
}
