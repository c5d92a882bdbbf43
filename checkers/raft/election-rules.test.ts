// Each story drives members by hand, step by step, and names the rules that they break.
import {describe, expect, test} from 'vitest';
import {NO_MEMBER} from '../../base/ids.ts';
import type {MemberRole} from '../../history/timeline.ts';
import {ElectionRules, type ElectionWatch} from './election-rules.ts';

const LEASE_TICKS = 10;

/** A member whose raft is set by hand. */
class Puppet {
  leader: string = NO_MEMBER;
  electionElapsed = 0;
  leaseTicks = LEASE_TICKS;
  campaignsEarly = false;
  applied = 0;
  voters: readonly string[] = ['a', 'b', 'c'];
  votersOutgoing: readonly string[] = [];
  /** By index, from 1 on: the term, and whether the entry changes the members. */
  log: {readonly term: number; readonly isChange: boolean}[] = [];
  term = 1;
  role: MemberRole = 'follower';
  vote: string = NO_MEMBER;
  committed = 0;
  readonly id: string;
  private readonly watch: ElectionWatch;

  constructor(rules: ElectionRules, id: string) {
    this.id = id;
    this.watch = rules.start(id, this, this.term);
  }

  termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0;
  }

  isChangeAt(index: number): boolean {
    return this.log[index - 1]?.isChange ?? false;
  }

  append(term: number, isChange = false): this {
    this.log.push({term, isChange});
    return this;
  }

  step(change: Partial<Omit<Puppet, 'id' | 'step'>> = {}): this {
    Object.assign(this, change);
    this.watch.observe(this.term, this.role, this.vote, this.committed, this.log.length);
    return this;
  }

  campaign(term: number): this {
    return this.step({term, vote: this.id, role: 'candidate', leader: NO_MEMBER, electionElapsed: 0});
  }

  lead(term: number): this {
    return this.campaign(term).append(term).step({role: 'leader', leader: this.id});
  }

  /** Ticks of a leader without responses. */
  count(timeouts: number): this {
    for (let tick = 1; tick <= timeouts * LEASE_TICKS; tick++) this.step({electionElapsed: tick % LEASE_TICKS});
    return this;
  }
}

type Story = (a: Puppet, b: Puppet, rules: ElectionRules) => void;

function brokenIn(story: Story): string[] {
  const broken: string[] = [];
  const rules = new ElectionRules(({check}) => broken.push(check));
  story(new Puppet(rules, 'a'), new Puppet(rules, 'b'), rules);
  return broken;
}

describe('allowed', () => {
  test.each<[string, Story]>([
    [
      'an election: the others enter the term with their vote or without',
      (a, b) => {
        a.lead(2);
        b.step({term: 2, vote: 'a'});
      },
    ],
    [
      'a vote for another candidate after the leader was silent for an election timeout',
      (a, b) => {
        a.step({leader: 'c', electionElapsed: LEASE_TICKS});
        b.campaign(2);
        a.step({term: 2, vote: 'b'});
      },
    ],
    [
      'a transfer of leadership',
      (a, b, rules) => {
        a.lead(2);
        b.campaignsEarly = true;
        b.append(2, true).step({term: 2, leader: 'a', committed: 1});
        rules.transferSent('b', 2);
        b.campaign(3);
        a.step({term: 3, role: 'follower', vote: 'b'});
      },
    ],
    [
      'changes of members one after the other, also by the next leader',
      (a, b) => {
        a.lead(2).append(2, true).step();
        a.step({committed: 2}).append(2, true).step();
        b.append(2).append(2, true).append(2, true).step({term: 2, committed: 2, applied: 2});
        b.lead(3).step({committed: 4}).append(3, true).step();
      },
    ],
    [
      'an old leader notices at its second count that it hears no majority',
      (a, b) => {
        a.lead(2);
        b.lead(3);
        a.count(2).step({role: 'follower', leader: NO_MEMBER});
      },
    ],
  ])('%s', (_name, story) => {
    expect(brokenIn(story)).toEqual([]);
  });
});

describe('reported', () => {
  test.each<[string, string, Story]>([
    ['term-without-campaign', 'a pre-vote raises the term', (a) => a.step({term: 2})],
    [
      'vote-despite-leader',
      'a member that was away gets votes',
      (a, b) => {
        a.step({leader: 'c', electionElapsed: 3});
        b.campaign(2);
        a.step({term: 2, vote: 'b'});
      },
    ],
    ['campaign-of-voter', 'a learner campaigns', (a) => a.step({voters: ['b', 'c']}).campaign(2)],
    ['campaign-of-voter', 'a learner requests pre-votes', (a) => a.step({voters: ['b', 'c'], role: 'pre-candidate'})],
    [
      'campaign-after-change',
      'a committed change is not applied',
      (a) => a.append(1, true).step({committed: 1}).campaign(2),
    ],
    [
      'campaign-after-change',
      'a committed change is not applied when the leadership is transferred',
      (a, b, rules) => {
        a.lead(2);
        b.append(2, true).step({term: 2, leader: 'a', committed: 1});
        rules.transferSent('b', 2);
        b.campaign(3);
      },
    ],
    ['leader-begins-term', 'the first entry is missing', (a) => a.append(1).campaign(2).step({role: 'leader'})],
    [
      'leader-without-majority',
      'an old leader stays',
      (a, b) => {
        a.lead(2);
        b.lead(3);
        a.count(5);
      },
    ],
    [
      'one-change-at-a-time',
      'a second change before the first one is committed',
      (a) => a.lead(2).append(2, true).step().append(2, true).step(),
    ],
    [
      'one-change-at-a-time',
      'the first one is of the leader before',
      (a) => a.append(1, true).step().lead(2).append(2, true).step(),
    ],
  ])('%s: %s', (check, _name, story) => {
    expect(brokenIn(story)).toEqual([check]);
  });
});
