// history/findings/rules/v2.ts: the rules for the responses of the v2 API.
import {type Names, type Numbers, rule, withDetail} from '../rule.ts';

interface Change {
  readonly index: number;
  readonly key: string;
  /** Undefined: the key was removed. */
  readonly value?: string | undefined;
}

type WithChange = {readonly change: Change};

const text = ({key, value}: Change): string => (value === undefined ? `the removal of ${key}` : `${key} = "${value}"`);

const ofCall = <Facts>(say: (facts: Facts) => string) =>
  rule('v2-api', (facts: Facts & {readonly call: Numbers<'client'> & Names<'method' | 'key'>}) => {
    const {client, method, key} = facts.call;
    return `client ${client} (${method} ${key}): ${say(facts)}`;
  });

interface Replaced {
  readonly replaced: {readonly value?: string | undefined; readonly modifiedIndex: number} | undefined;
  readonly prevValue: string | undefined;
  readonly prevIndex: string | number | undefined;
}

export const V2_RULES = {
  'v2-index-of-two-changes': ofCall(
    ({change, other}: WithChange & {readonly other: Change}) =>
      `index ${change.index} is of ${text(change)}, and also of ${text(other)}`,
  ),
  'v2-key-created-twice': ofCall(() => 'created a key that existed'),
  'v2-key-updated-as-directory': ofCall(() => 'was to update a directory, but replaced the value of a key'),
  'v2-condition-ignored': withDetail(
    ofCall(({replaced, prevValue, prevIndex}: Replaced) => {
      const wanted = prevValue === undefined ? `index ${prevIndex}` : `"${prevValue}"`;
      return `replaced "${replaced?.value}" of index ${replaced?.modifiedIndex}, though it was to replace ${wanted}`;
    }),
    ({prevValue}) => (prevValue === undefined ? 'prevIndex' : 'prevValue'),
  ),
  'v2-key-missing': ofCall(
    ({at, change}: WithChange & Numbers<'at'>) =>
      `did not exist at index ${at}, but ${text(change)} was written at index ${change.index}`,
  ),
  'v2-old-value': ofCall(
    ({modified, at, change}: WithChange & Numbers<'modified' | 'at'>) =>
      `had the value of index ${modified} at index ${at}, but index ${change.index} is ${text(change)}`,
  ),
  'v2-out-of-order': ofCall(
    ({at, seen}: Numbers<'at' | 'seen'>) =>
      `was executed at index ${at}, but index ${seen} had been returned before it was sent`,
  ),
  'v2-events-not-kept': ofCall(
    ({since, at}: Numbers<'since' | 'at'>) => `the events since index ${since} were not kept, at index ${at}`,
  ),
  'v2-event-too-old': ofCall(
    ({modified, since}: Numbers<'modified' | 'since'>) => `returned index ${modified} to a watch from index ${since}`,
  ),
  'v2-event-omitted': ofCall(
    ({change, modified, since}: WithChange & Numbers<'modified' | 'since'>) =>
      `omitted index ${change.index} (${text(change)}): it returned index ${modified} to a watch from index ${since}`,
  ),
};
