// tools/interface/library.ts: the exports of the library, and the members of its types, read from the source.
// Each alternative of a union and each parameter is an entry of its own, so that adding one changes no other entry.
import {readFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {parseAst} from 'rolldown/parseAst';
import type {Entry} from './list.ts';

/** The parts of a node of the syntax tree (ESTree with TypeScript) that are read here. */
interface Syntax {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly optional?: boolean;
  readonly accessibility?: string;
  readonly id?: Syntax;
  readonly key?: Syntax;
  readonly value?: Syntax | string;
  readonly source?: Syntax;
  readonly declaration?: Syntax;
  readonly declarations?: readonly Syntax[];
  readonly init?: Syntax;
  readonly specifiers?: readonly {readonly local: Syntax}[];
  readonly body?: Syntax | readonly Syntax[];
  readonly members?: readonly Syntax[];
  readonly types?: readonly Syntax[];
  readonly extends?: readonly Syntax[];
  readonly superClass?: Syntax;
  readonly params?: readonly Syntax[];
  readonly left?: Syntax;
  readonly returnType?: Syntax;
  readonly typeAnnotation?: Syntax;
}

/** Declarations that the file exports; with `names`, only those. */
export function libraryEntries(path: string, names?: readonly (string | undefined)[]): Entry[] {
  const text = readFileSync(path, 'utf8');
  const statements = parseAst(text, {lang: 'ts'}).body as unknown as readonly Syntax[];
  return statements.flatMap(({type, source, specifiers, declaration}): Entry[] => {
    if (!type.startsWith('Export')) return [];
    if (source)
      return libraryEntries(
        join(dirname(path), String(source.value)),
        specifiers?.map(({local}) => local.name) ?? names,
      );
    return (declaration?.declarations ?? (declaration ? [declaration] : [])).flatMap((one): Entry[] => {
      const name = one.id?.name ?? '';
      if (names !== undefined && !names.includes(name)) return [];
      const kind = one.type.startsWith('TS') && one.params === undefined ? 'types' : 'values';
      return [[`exported ${kind}`, name], ...itemsOf(one, '', text).map((item): Entry => [name, item.trim()])];
    });
  });
}

/** What a declaration, member or type offers; `at` is its place in the export. */
function itemsOf(node: Syntax | undefined, at: string, text: string): string[] {
  if (!node) return [];
  const inside = (other: Syntax | undefined, place = at) => itemsOf(other, place, text);
  const source = ({start, end}: Syntax) => text.slice(start, end).replaceAll(/\s+/g, ' ').replaceAll('; ', ', ');
  if (node.key) {
    if (node.accessibility === 'private' || node.key.type === 'PrivateIdentifier') return [];
    const place = [at, source(node.key)].filter(Boolean).join('.');
    const typed = node.params
      ? node
      : (node.typeAnnotation ?? (typeof node.value === 'object' ? node.value : undefined));
    const items = typed === node ? signatureOf(node, place, text) : inside(typed, place);
    return items.length > 0 ? items : [place];
  }
  if (node.params) return signatureOf(node, at, text);
  const parents = [...(node.extends ?? []), ...(node.superClass ? [node.superClass] : [])];
  const parts = node.types ?? node.members ?? node.body ?? node.init;
  if (parts)
    return [...parents.map((one) => `extends ${source(one)}`), ...[parts].flat().flatMap((one) => inside(one))];
  const isWrapper = ['TSTypeAnnotation', 'TSTypeAliasDeclaration', 'TSParenthesizedType'].includes(node.type);
  return isWrapper ? inside(node.typeAnnotation) : [`${at} ${source(node)}`];
}

function signatureOf({params = [], returnType}: Syntax, at: string, text: string): string[] {
  return [
    ...params.flatMap((one, index) => itemsOf((one.left ?? one).typeAnnotation, `${at}(${index + 1})`, text)),
    ...itemsOf(returnType, `${at}()`, text),
  ];
}
