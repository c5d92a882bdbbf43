// reports/page/issue-link.ts: a known bug as a link to etcd's issue.
import {bugLabel, issueNumber} from '../format.ts';
import {h} from './dom.ts';

/** Ids are issues of etcd, some with a suffix. */
export function issueLink(id: string): Node {
  const [number, label = id] = [issueNumber(id), bugLabel(id)];
  if (number === undefined) return h('strong', {}, label);
  return h('a', {href: `https://github.com/etcd-io/etcd/issues/${number}`, rel: 'noreferrer'}, label);
}
