// tools/json-searches.ts: finds code that searches or rewrites serialized JSON. In that text, a user's key or value
// looks like the name of a field, a member or a release.
import {type ESTree, parseSync, Visitor} from 'rolldown/utils';
import {isProductCode, type SourceFile, type TidyFinding} from './source-files.ts';

/** Methods of a text that search it, and those of a pattern that search their argument. */
const OF_TEXT = ['includes', 'startsWith', 'endsWith', 'match', 'matchAll', 'search', 'split', 'indexOf'];
const OF_PATTERN = ['test', 'exec'];

/** It decides nothing: it prints JSON for a shell, and cuts the text where it has marked the place of a variable. */
const PRINTS_TEMPLATE = 'explain/bug-report/gateway.ts';

const ADVICE = 'use scenarios/plan/walk-plan.ts, cluster/clients/requests/request-contents.ts or base/nested-fields.ts';

type Node = ESTree.Node;

/** A method call, as its receiver, the name of the method and the arguments. */
function partsOf(node: Node | undefined): readonly [Node, string, readonly Node[]] | undefined {
  if (node?.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const {object, property} = node.callee;
  return property.type === 'Identifier' ? [object, property.name, node.arguments] : undefined;
}

/** The arguments, if the node is a call of that function of JSON. */
function argumentsOfJson(node: Node | undefined, name: 'parse' | 'stringify'): readonly Node[] | undefined {
  const [receiver, method, given] = partsOf(node) ?? [];
  return receiver?.type === 'Identifier' && receiver.name === 'JSON' && method === name ? given : undefined;
}

/** It follows the text through variables, but not into other functions. */
export function jsonSearches({path, text}: SourceFile): TidyFinding[] {
  if (!isProductCode(path) || path === PRINTS_TEMPLATE || !text.includes('JSON.stringify(')) return [];
  const scopes = [new Map<string, boolean>()];
  const found: TidyFinding[] = [];

  const isSerialized = (node: Node | undefined): boolean => {
    if (node === undefined) return false;
    if (node.type === 'Identifier') return scopes.findLast((scope) => scope.has(node.name))?.get(node.name) === true;
    if (node.type === 'ConditionalExpression') return isSerialized(node.consequent) || isSerialized(node.alternate);
    if (node.type === 'LogicalExpression') return isSerialized(node.left) || isSerialized(node.right);
    return argumentsOfJson(node, 'stringify') !== undefined || isSerialized(partsOf(node)?.[0]);
  };

  /** A plain copy is fine. A reviver, a replacer or a replacement in between changes whatever looks alike. */
  const isRewrite = (node: Node): boolean => {
    const [parsed, reviver] = argumentsOfJson(node, 'parse') ?? [];
    const isCopy = parsed?.type === 'Identifier' || argumentsOfJson(parsed, 'stringify')?.length === 1;
    return isSerialized(parsed) && (reviver !== undefined || !isCopy);
  };

  const isSearch = (node: Node): boolean => {
    const [receiver, method = '', [first] = []] = partsOf(node) ?? [];
    return (OF_TEXT.includes(method) && isSerialized(receiver)) || (OF_PATTERN.includes(method) && isSerialized(first));
  };

  new Visitor({
    BlockStatement: () => void scopes.push(new Map()),
    'BlockStatement:exit': () => void scopes.pop(),
    VariableDeclarator: ({id, init}) => {
      if (id.type === 'Identifier') scopes.at(-1)?.set(id.name, isSerialized(init ?? undefined));
    },
    CallExpression: (node) => {
      if (!isSearch(node) && !isRewrite(node)) return;
      const line = text.slice(0, node.start).split('\n').length;
      found.push({file: path, line, message: `searches serialized JSON; ${ADVICE}`});
    },
  }).visit(parseSync(path, text).program);
  return found;
}
