// deployment/config/yaml-aliases.ts: what the aliases of a YAML document stand for. The library searches the whole
// document for each one, and does not limit what they expand to.
import type {Alias, Node} from 'yaml';
import {isAlias, isCollection, isNode, isPair} from 'yaml';
import {LIMITS, limitText} from '../../base/limits.ts';

/** `refuse` makes the error for a place in the document. */
export function aliasesIn(root: unknown, refuse: (offset: number, reason: string) => Error): Map<Alias, Node> {
  const targets = new Map<Alias, Node>();
  const anchors = new Map<string, {readonly node: Node; readonly count: number}>();
  const countOf = (node: unknown): number => {
    if (isPair(node)) return countOf(node.key) + countOf(node.value);
    if (!isNode(node)) return 0;
    const offset = node.range?.[0] ?? 0;
    if (isAlias(node)) {
      const anchor = anchors.get(node.source);
      if (anchor === undefined) throw refuse(offset, 'an alias has no complete anchor before it; define that first');
      targets.set(node, anchor.node);
      return anchor.count;
    }
    let count = 1;
    for (const item of isCollection(node) ? node.items : []) count += countOf(item);
    if (count > LIMITS.yamlValues.value)
      throw refuse(offset, `aliases expand to more than the limit of ${limitText('yamlValues')} values; use fewer`);
    if (node.anchor !== undefined) anchors.set(node.anchor, {node, count});
    return count;
  };
  countOf(root);
  return targets;
}
