// deployment/config/secrets.ts: what of a configuration may be shown. A value is shown only if it belongs to a setting of etcd that is no secret.
import {gateNamed} from '../../server-core/release/feature-gates.ts';
import {flagNamed} from '../../server-core/release/flags.ts';

export const HIDDEN = '(hidden)';

/** The URL of --discovery ends with a token. --auth-token has only a kind of token, and paths. */
const SECRET = /^(initial-cluster-token|discovery|discovery-(token|password|user))$/;
/** A password can contain @ and /, so this is everything up to the last @ before the next URL. */
const LOGIN = /(?<=:\/\/)(?:(?!:\/\/)\S)+(?=@)/g;

/** The value of a setting as all outputs have it. */
export function shownValue(name: string, value: string): string {
  if (value !== '' && (SECRET.test(name) || flagNamed(name) === undefined)) return HIDDEN;
  return value.replace(LOGIN, HIDDEN);
}

/** `ETCD_DATA_DIR` -> `data-dir`; undefined: the variable is not etcd's. */
export const flagOfVariable = (variable: string): string | undefined =>
  /^ETCD_[A-Z0-9_]+$/.test(variable) ? variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-') : undefined;

const VALUE = String.raw`"(?:\\.|[^"\\])*"?|'[^']*'?|(?:\\.|[^\s"'\\])+`;
/** These hold other settings, and not a value. */
const HOLDER = String.raw`Environment|ExecStart|(?:DAEMON|ETCD)_\w*(?:ARGS|OPTS|OPTIONS)`;
const VARIABLE = new RegExp(
  String.raw`(?<![\w.,-]|(?<!Environment)=)(?!(?:${HOLDER})=)([A-Za-z_]\w*)=(?:(?<=["']\w+=)[^"']*|(?:${VALUE})+)`,
  'g',
);
const NAMED_SECRET = new RegExp(
  String.raw`((?:(?<!auth.)token|passw(?:or)?d|secret|discovery(?:.user)?)["']?(?:=|:\s*|,\s*value:\s*|,\s+|\s+))(?![-\\])(?:${VALUE})`,
  'gi',
);
const FOREIGN_ITEM = new RegExp(String.raw`(name"?:\s*["']?(?!["']?ETCD_)\w+["']?,\s*"?value"?:\s*)(?:${VALUE})`, 'g');

const FOREIGN_PAIR = new RegExp(String.raw`((?<![\w-])(?!ETCD_)[A-Z][A-Z0-9_]*"?:\s+)(?:${VALUE})`, 'g');

/** A feature gate, or a member in --initial-cluster. */
const isNoVariable = (assignment: string, name: string): boolean =>
  gateNamed(name) !== undefined || /^[a-z]\w*=https?:\/\/[^/?]+$/.test(assignment.split(',')[0] ?? '');

/** A line of a file without its secrets. It is for lines that must be shown because they change; of other lines, only known ones are shown. */
export function maskedLine(line: string): string {
  return line
    .replace(/(?<=\s#).*(token|passw|secret|login).*/i, ` ${HIDDEN}`)
    .replace(VARIABLE, (whole, variable: string) => {
      const name = flagOfVariable(variable);
      const isShown = name === undefined ? isNoVariable(whole, variable) : shownValue(name, '.') === '.';
      return isShown ? whole : `${variable}=${HIDDEN}`;
    })
    .replace(NAMED_SECRET, `$1${HIDDEN}`)
    .replace(FOREIGN_ITEM, `$1${HIDDEN}`)
    .replace(FOREIGN_PAIR, `$1${HIDDEN}`)
    .replace(LOGIN, HIDDEN);
}
