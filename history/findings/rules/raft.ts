// history/findings/rules/raft.ts: the rules of raft, which are checked after every step of every member.
import {NO_MEMBER} from '../../../base/ids.ts';
import {rule, withDetail} from '../rule.ts';

/** The member that broke the rule, some terms and indexes, and some other members. */
type Facts<Numbers extends string = never, Names extends string = never> = Readonly<
  Record<Numbers, number> & Record<Names | 'member', string>
>;

type Voters = readonly string[];

export const RAFT_RULES = {
  'ack-not-durable': rule(
    'append-durable',
    ({member, index, lastIndex}: Facts<'index' | 'lastIndex'>) =>
      `${member} acknowledged entries up to ${index}, but a power failure would leave it with a log up to ${lastIndex}`,
  ),
  'term-without-campaign': rule(
    'term-without-campaign',
    ({member, term}: Facts<'term'>) => `${member} entered term ${term}, in which no member has campaigned`,
  ),
  'vote-despite-leader': rule(
    'vote-despite-leader',
    ({member, term, vote, leader, elapsed}: Facts<'term' | 'elapsed', 'vote' | 'leader'>) =>
      `${member} voted in term ${term} for ${vote}, although it had heard its leader ${leader} ${elapsed} ticks before`,
  ),
  'campaign-before-change': rule(
    'campaign-after-change',
    ({member, term, change}: Facts<'term' | 'change'>) =>
      `${member} campaigns in term ${term}, but has not applied the committed change of members at index ${change}`,
  ),
  'campaign-of-non-voter': rule(
    'campaign-of-voter',
    ({member, term}: Facts<'term'>) => `${member} campaigns for term ${term}, but is no voter`,
  ),
  // etcd-io/raft#558. The majorities of configurations that differ by two voters need not overlap.
  'campaign-two-changes-behind': rule(
    'campaign-configuration',
    ({member, commit, count}: Facts<'commit' | 'count'>) =>
      `${member} campaigns with the voters of index ${commit}, although its log has ${count} later changes of the voters`,
  ),
  'term-without-entry': rule(
    'leader-begins-term',
    ({member, term}: Facts<'term'>) =>
      `${member} became the leader of term ${term} without adding an entry of that term`,
  ),
  'leader-without-majority': rule(
    'leader-without-majority',
    ({member, term, counts, newest}: Facts<'term' | 'counts' | 'newest'>) =>
      `${member} still leads term ${term} after ${counts} election timeouts in which a majority followed the leader of term ${newest}`,
  ),
  'leader-unheard': rule(
    'leader-without-majority',
    ({member, term, counts}: Facts<'term' | 'counts'>) =>
      `${member} still leads term ${term} after ${counts} election timeouts in which no majority has responded`,
  ),
  'timer-advanced': rule(
    'election-timer',
    ({member, ticks, ticksMax, electionTicks}: Facts<'ticks' | 'ticksMax' | 'electionTicks'>) =>
      `${member} starts with ${ticks} of the ${electionTicks} ticks of its election timeout gone; with more than ${ticksMax}, it can campaign before a leader reaches it`,
  ),
  'campaign-too-early': rule(
    'election-timer',
    ({member, term, ticks, electionTicks}: Facts<'term' | 'ticks' | 'electionTicks'>) =>
      `${member} campaigns for term ${term} after ${ticks} ticks, but its election timeout has ${electionTicks}`,
  ),
  'campaign-missed': rule(
    'election-timer',
    ({member, ticks, electionTicks}: Facts<'ticks' | 'electionTicks'>) =>
      `${member} has heard no leader for ${ticks} ticks and does not campaign, but its election timeout has ${electionTicks}`,
  ),
  'pre-vote-flag-ignored': rule(
    'pre-vote',
    ({member, term, preVote}: Facts<'term'> & {readonly preVote: boolean}) =>
      `${member} campaigns for term ${term} ${preVote ? 'without' : 'with'} a pre-vote, although it has --pre-vote=${preVote}`,
  ),
  'serves-before-ready': rule(
    'serves-when-ready',
    ({member, appliedIndex, known}: Facts<'appliedIndex' | 'known'>) =>
      `${member} serves clients with the entries up to ${appliedIndex}, but ${known} was committed before its start, and it has applied no later one`,
  ),
  'two-changes-at-once': rule(
    'one-change-at-a-time',
    ({member, index, lastChange}: Facts<'index' | 'lastChange'>) =>
      `${member} added a change of members at index ${index}, but the one at index ${lastChange} is not committed`,
  ),
  'log-cut-without-conflict': rule(
    'log-replaced-by-conflict',
    ({member, lastIndex, to}: Facts<'lastIndex' | 'to'>) =>
      `${member} removed the entries after ${lastIndex}, but those that it received up to ${to} are the ones that it had`,
  ),
  'commit-beyond-received': {
    ...rule(
      'commit-of-received',
      ({member, ownCommit, to}: Facts<'ownCommit' | 'to'>) =>
        `${member} committed ${ownCommit}, but its leader has confirmed its log up to ${to} only`,
    ),
    brief: ({member, ownCommit, to}: Facts<'ownCommit' | 'to'>) =>
      `${member} commits entry ${ownCommit}, but its leader has confirmed its log only up to entry ${to}`,
  },
  'heartbeat-missed': rule('leader-timer', ({member}: Facts) => `${member} sent no heartbeats at a tick`),
  'timer-not-restarted': rule('leader-timer', ({member}: Facts) => `${member} did not restart its election timer`),
  'leader-not-followed': rule(
    'follows-leader',
    ({member, term}: Facts<'term'>) =>
      `${member} heard the leader of term ${term}, but does not follow it or kept its election timer`,
  ),
  'entries-not-appended': rule(
    'follows-leader',
    ({member, last}: Facts<'last'>) => `${member} did not append the entries up to ${last}, which fit its log`,
  ),
  'commit-not-followed': rule(
    'follows-leader',
    ({member, committed, ownCommit}: Facts<'committed' | 'ownCommit'>) =>
      `${member} heard that entry ${committed} is committed, but stays at ${ownCommit}`,
  ),
  'candidate-ignored': rule(
    'vote-granted',
    ({member, from, term}: Facts<'term', 'from'>) =>
      `${member} hears no leader, but ignored the candidate ${from} of term ${term}`,
  ),
  'candidate-rejected': rule(
    'vote-granted',
    ({member, term, from}: Facts<'term', 'from'>) =>
      `${member} has not voted in term ${term}, but rejected ${from}, whose log is as new as its own`,
  ),
  'commit-missed': rule(
    'commit-at-majority',
    ({member, index}: Facts<'index'>) => `${member} did not commit entry ${index}, which a majority has stored`,
  ),
  'leader-stepped-down': rule(
    'leader-stays',
    ({member, term}: Facts<'term'>) => `${member} stepped down in term ${term}, although a majority had responded`,
  ),
  'second-vote': rule(
    'one-vote-per-term',
    ({member, candidate, term, voteBefore}: Facts<'term', 'candidate' | 'voteBefore'>) =>
      `${member} voted for ${candidate} in term ${term} after a vote for ${voteBefore} in it`,
  ),
  'term-forgotten': rule(
    'term-monotonic',
    ({member, term, termBefore}: Facts<'term' | 'termBefore'>) =>
      `${member} restarted in term ${term} after it had sent messages of term ${termBefore}`,
  ),
  'ack-forgotten': rule(
    'acknowledged-append',
    ({member, lastIndex, ackedIndex}: Facts<'lastIndex' | 'ackedIndex'>) =>
      `${member} restarted with a log up to ${lastIndex} after it had acknowledged entries up to ${ackedIndex}`,
  ),
  'term-went-back': rule(
    'term-monotonic',
    ({member, termBefore, term}: Facts<'termBefore' | 'term'>) =>
      `${member} went back from term ${termBefore} to ${term}`,
  ),
  'vote-changed': rule(
    'one-vote-per-term',
    ({member, term, voteBefore, vote}: Facts<'term', 'voteBefore' | 'vote'>) =>
      `${member} changed its vote of term ${term} from ${voteBefore} to ${vote}`,
  ),
  'leader-replaced-log': rule(
    'leader-append-only',
    ({member, term, cutTo}: Facts<'term' | 'cutTo'>) =>
      `${member}, leader of term ${term}, replaced its log after index ${cutTo}`,
  ),
  'committed-entry-replaced': {
    ...rule(
      'state-machine-safety',
      ({member, cutTo, commitBefore}: Facts<'cutTo' | 'commitBefore'>) =>
        `${member} replaced its log after index ${cutTo} though ${commitBefore} was committed`,
    ),
    brief: ({member, cutTo, commitBefore}: Facts<'cutTo' | 'commitBefore'>) =>
      `${member} replaces its log after entry ${cutTo}, although entry ${commitBefore} is committed`,
  },
  'logs-do-not-match': rule(
    'log-matching',
    ({member, term, index}: Facts<'term' | 'index'>) =>
      `${member} holds an entry of term ${term} at index ${index} whose log up to it differs from another member's`,
  ),
  'two-leaders': rule(
    'election-safety',
    ({member, term, leader}: Facts<'term', 'leader'>) =>
      `${member} is leader of term ${term}, which already has the leader ${leader}`,
  ),
  'leader-lacks-entries': {
    ...rule(
      'leader-completeness',
      ({member, term, lastIndex, committed}: Facts<'term' | 'lastIndex' | 'committed'>) =>
        `${member}, leader of term ${term}, has a log up to ${lastIndex}, but ${committed} was committed before`,
    ),
    brief: ({member, term, lastIndex, committed}: Facts<'term' | 'lastIndex' | 'committed'>) =>
      `${member} leads term ${term} with a log up to entry ${lastIndex}, but entry ${committed} was committed before`,
  },
  'leader-has-other-entries': rule(
    'leader-completeness',
    ({member, term, committed}: Facts<'term' | 'committed'>) =>
      `${member}, leader of term ${term}, has other entries than those committed up to ${committed}`,
  ),
  'vote-for-older-log': rule(
    'vote-for-newer-log',
    ({
      member,
      ownIndex,
      ownTerm,
      term,
      vote,
      candidateIndex,
      candidateTerm,
    }: Facts<'ownIndex' | 'ownTerm' | 'term' | 'candidateIndex' | 'candidateTerm', 'vote'>) =>
      `${member}, whose log ends at ${ownIndex} in term ${ownTerm}, voted in term ${term} for ${vote}, whose log ends at ${candidateIndex} in term ${candidateTerm}`,
  ),
  'commit-of-older-term': {
    ...rule(
      'commit-in-own-term',
      ({member, term, commit, entryTerm}: Facts<'term' | 'commit' | 'entryTerm'>) =>
        `${member}, leader of term ${term}, committed ${commit}, an entry of term ${entryTerm}, which a later leader may replace`,
    ),
    brief: ({member, term, commit, entryTerm}: Facts<'term' | 'commit' | 'entryTerm'>) =>
      `${member}, leader of term ${term}, commits entry ${commit} of term ${entryTerm}, which a later leader may replace`,
  },
  'commit-went-back': rule(
    'commit-monotonic',
    ({member, commitBefore, commit}: Facts<'commitBefore' | 'commit'>) =>
      `${member} went back from commit ${commitBefore} to ${commit}`,
  ),
  'commit-beyond-log': {
    ...rule(
      'commit-within-log',
      ({member, commit, lastIndex}: Facts<'commit' | 'lastIndex'>) =>
        `${member} committed ${commit}, but its log ends at ${lastIndex}`,
    ),
    brief: ({member, commit, lastIndex}: Facts<'commit' | 'lastIndex'>) =>
      `${member} commits entry ${commit}, but its log ends at entry ${lastIndex}`,
  },
  'other-entry-committed': rule(
    'state-machine-safety',
    ({member, index}: Facts<'index'>) =>
      `${member} committed an entry at index ${index} that differs from the one committed there before`,
  ),
  'applied-beyond-commit': {
    ...rule(
      'applied-within-commit',
      ({member, applied, commit}: Facts<'applied' | 'commit'>) =>
        `${member} applied ${applied}, but only ${commit} is committed`,
    ),
    brief: ({member, applied, commit}: Facts<'applied' | 'commit'>) =>
      `${member} applies entry ${applied}, but the last committed one is entry ${commit}`,
  },
  'applied-went-back': rule(
    'applied-monotonic',
    ({member, appliedBefore, applied}: Facts<'appliedBefore' | 'applied'>) =>
      `${member} went back from applied ${appliedBefore} to ${applied}`,
  ),
  'read-not-answered': rule(
    'read-answered',
    ({member}: Facts) => `${member} did not answer a read, although a majority has confirmed that it leads`,
  ),
  'read-index-too-old': rule(
    'read-index-committed',
    ({member, index, committed}: Facts<'index' | 'committed'>) =>
      `${member} answered a read with index ${index}, but had committed ${committed} when the request came`,
  ),
  'read-before-first-commit': rule(
    'read-after-first-commit',
    ({member, index, term, ownTerm}: Facts<'index' | 'term' | 'ownTerm'>) =>
      `${member} answered a read with index ${index} of term ${term}, before it had committed an entry of its term ${ownTerm}`,
  ),
  'too-many-appends': rule(
    'flow-control',
    ({member, windowSize, to}: Facts<'windowSize', 'to'>) =>
      `${member} sent more than ${windowSize} appends that ${to} has not acknowledged`,
  ),
  'wrong-answer': withDetail(
    rule(
      'right-answer',
      ({
        member,
        type,
        from,
        term,
        index,
        isRejection,
      }: Facts<'term' | 'index', 'type' | 'from'> & {readonly isRejection: boolean | undefined}) => {
        const what = isRejection === undefined ? 'no answer' : `a wrong ${isRejection ? 'rejection' : 'confirmation'}`;
        return `${member} gave ${what} to ${type} of ${from} in term ${term} at index ${index}`;
      },
    ),
    ({type}) => type,
  ),
  'vote-not-durable': rule(
    'vote-durable',
    ({
      member,
      candidate,
      term,
      stored,
    }: Facts<'term', 'candidate'> & {readonly stored: {readonly term: number; readonly vote: string}}) =>
      `${member} sent its vote for ${candidate} in term ${term}, but a power failure would leave it with ` +
      `${stored.vote === NO_MEMBER ? 'no vote' : `the vote ${stored.vote}`} in term ${stored.term}`,
  ),
  'old-message-taken': withDetail(
    rule(
      'old-message-ignored',
      ({member, term, isVote}: Facts<'term'> & {readonly isVote: boolean}) =>
        `${member} ${isVote ? 'counted a vote' : 'changed its log'} in term ${term} because of a message of an earlier term`,
    ),
    ({isVote}) => (isVote ? 'vote' : 'log'),
  ),
  'wrong-progress': rule(
    'follower-progress',
    ({
      member,
      response,
      state,
      match,
      next,
      inflightCount,
    }: Facts<'match' | 'next' | 'inflightCount', 'state'> & {
      readonly response: {readonly from: string; readonly index: number; readonly reject: boolean};
    }) =>
      `${member} took the ${response.reject ? 'rejection' : 'response'} of ${response.from} at index ${response.index} wrongly: ` +
      `state ${state}, match ${match}, next ${next}, ${inflightCount} appends on the way`,
  ),
  'vote-forgotten': rule(
    'one-vote-per-term',
    ({member, term, vote, voteBefore}: Facts<'term', 'vote' | 'voteBefore'>) =>
      `${member} restarted in term ${term} with ${vote === NO_MEMBER ? 'no vote' : `a vote for ${vote}`} after it had sent a vote for ${voteBefore}`,
  ),
  'commit-without-majority': {
    ...rule(
      'commit-by-majority',
      ({
        member,
        index,
        voters,
        votersOutgoing,
      }: Facts<'index'> & {readonly voters: Voters; readonly votersOutgoing: Voters}) => {
        const joint = votersOutgoing.length === 0 ? '' : ` and of ${votersOutgoing.join(', ')}`;
        return `${member} committed ${index}, which no majority of the voters ${voters.join(', ')}${joint} has stored`;
      },
    ),
    brief: ({member, index, voters}: Facts<'index'> & {readonly voters: Voters; readonly votersOutgoing: Voters}) =>
      `${member} commits entry ${index}, which no majority of the voters ${voters.join(', ')} has stored`,
  },
  'read-without-majority': rule(
    'read-by-majority',
    ({member, voters}: Facts & {readonly voters: Voters}) =>
      `${member} answered a read, but no majority of the voters ${voters.join(', ')} has confirmed since that it leads`,
  ),
  'entries-not-sent': rule(
    'leader-replicates',
    ({
      member,
      follower,
      reject,
      index,
      lastIndex,
    }: Facts<'index' | 'lastIndex', 'follower'> & {readonly reject: boolean}) =>
      `${member} sent no entries to ${follower}, which ${reject ? `has rejected the entries after ${index}` : `responds, and may lack entry ${lastIndex}`}`,
  ),
  'keys-differ': rule('state-agreement', (facts: States) => differ('keys', facts)),
  'state-differs': withDetail(
    rule('state-agreement', (facts: States & {readonly part: string}) => differ(facts.part, facts)),
    ({part}) => part,
  ),
};

type States = Facts<'index', 'first'> & {readonly own: string | number; readonly other: string | number};

const differ = (part: string, {index, member, own, first, other}: States): string =>
  `the ${part} differ after index ${index}: ${member} has ${own}, ${first} had ${other}`;
