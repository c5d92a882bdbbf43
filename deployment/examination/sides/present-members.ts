// deployment/examination/sides/present-members.ts: which directories the members have now, and how many of them are a majority.
import {must} from '../../../base/assert.ts';
import type {Input} from '../inputs/inputs.ts';
import type {HistoryState} from '../stored/history-state.ts';
import {isSameMember, type ListedMember} from '../stored/members.ts';
import {holderOf, newerCopyOf} from '../stored/old-copies.ts';

/** The steps of `recover` and `upgrade` keep the data that they have replaced there, and it must not come back by itself. */
export const wasReplaced = ({path}: Input): boolean =>
  /(?:^|[/\\])(?:recovery|restore)-[\w-]+[/\\]old(?:[/\\]|$)/.test(path);

export class PresentMembers {
  /** Of all histories together. A member that was forced to be alone is no majority of the machines. */
  readonly voterCount: number;
  /** A directory without a WAL has no known owner. */
  private readonly owners = new Map<Input, ListedMember | undefined>();

  constructor(states: readonly HistoryState[], inputs: readonly Input[]) {
    for (const {history, listed} of states)
      for (const input of history) {
        const owner = listed.find(({id}) => id === input.log?.memberId);
        const isRemoved = input.log !== undefined && owner === undefined;
        const isCopy = (holderOf(input, inputs) ?? newerCopyOf(input, history)) !== undefined || wasReplaced(input);
        if (input.kind === 'directory' && !isRemoved && !isCopy) this.owners.set(input, owner);
      }
    const voters = states
      .filter(({history}) => history.some((input) => this.has(input)))
      .flatMap(({listed}) => listed.filter(({isLearner}) => !isLearner));
    this.voterCount = voters.filter((one) => voters.find((other) => isSameMember(one, other)) === one).length;
  }

  has(input: Input): boolean {
    return this.owners.has(input);
  }

  /** Of two directories of one machine in different histories, nothing shows on which its member runs. */
  isOnlyDirectory(input: Input): boolean {
    const owner = this.owners.get(input);
    if (owner === undefined) return false;
    return [...this.owners.values()].every((one) => one === undefined || one === owner || !isSameMember(one, owner));
  }

  voteCountOf(inputs: readonly Input[]): number {
    const owners = inputs
      .filter((input) => this.isOnlyDirectory(input))
      .map((input) => must(this.owners.get(input), 'such a directory has an owner'));
    return new Set(owners.filter(({isLearner}) => !isLearner)).size;
  }
}
