// commands/pull-request/go-source.ts: the tokens and the top-level declarations of a Go file.

const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[\p{L}\p{N}_]+|\S|\n/gu;
/** The compiler reads these comments. */
const DIRECTIVE = /^\/\/(go:|line |export | ?\+build)/;
/** A line end after such a token ends a statement (the specification of Go, "Semicolons"). */
const ENDS_STATEMENT = /[\p{L}\p{N}_)\]}"'`]$/u;

const isComment = (token: string): boolean => /^\/[/*]/.test(token);

/** Without comments and spaces. A line end can end a statement, so each run of them stays as one. */
export const tokensOf = (source: string): string =>
  (source.match(TOKEN) ?? [])
    .filter((token) => !isComment(token) || DIRECTIVE.test(token))
    .filter((token, at, all) => token !== '\n' || all[at - 1] !== '\n')
    .join(' ');

export interface Declaration {
  /** `func`, `import`, `var` and so on. */
  readonly keyword: string;
  /** What it declares. A method counts as a part of its type. */
  readonly names: readonly string[];
  readonly isMethod: boolean;
  /** Without comments and line ends. */
  readonly tokens: readonly string[];
  /** Counted from 1. */
  readonly firstLine: number;
  readonly lastLine: number;
}

interface Token {
  readonly text: string;
  readonly line: number;
  /** Of the brackets around it. */
  readonly depth: number;
  readonly beginsStatement: boolean;
}

function placedTokens(source: string): Token[] {
  const tokens: Token[] = [];
  let [line, depth, beginsStatement] = [1, 0, true];
  for (const text of source.match(TOKEN) ?? []) {
    if (text === '\n') beginsStatement ||= ENDS_STATEMENT.test(tokens.at(-1)?.text ?? '');
    else if (!isComment(text)) {
      if (')]}'.includes(text)) depth--;
      tokens.push({text, line, depth, beginsStatement: beginsStatement && !')]}'.includes(text)});
      if ('([{'.includes(text)) depth++;
      beginsStatement = false;
    }
    line += text.split('\n').length - 1;
  }
  return tokens;
}

function namesIn([keyword, second, ...rest]: readonly Token[]): string[] {
  if (second === undefined) return [];
  if (second.text !== '(') return [second.text];
  if (keyword?.text !== 'func')
    return rest.filter(({depth, beginsStatement}, at) => depth === 1 && (beginsStatement || at === 0)).map(textOf);
  const receiver = rest.slice(
    0,
    rest.findIndex(({text}) => text === ')' || text === '['),
  );
  return receiver.slice(-1).map(textOf);
}

const textOf = ({text}: Token): string => text;

export function declarationsOf(source: string): Declaration[] {
  const groups: Token[][] = [];
  for (const token of placedTokens(source))
    if (token.depth === 0 && token.beginsStatement) groups.push([token]);
    else groups.at(-1)?.push(token);
  return groups.map((group) => {
    const tokens = group.map(textOf);
    const [keyword = '', second] = tokens;
    const {line = 0, text = ''} = group.at(-1) ?? {};
    return {
      keyword,
      names: keyword === 'import' || keyword === 'package' ? [] : namesIn(group),
      isMethod: keyword === 'func' && second === '(',
      tokens,
      firstLine: group[0]?.line ?? 0,
      lastLine: line + text.split('\n').length - 1,
    };
  });
}
