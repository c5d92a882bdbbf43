// cluster/evidence/member-roles.ts: the roles of members that etcdsim cannot look into, for the timeline.
// raft logs each change of its role at the moment when it happens, also one after which it sends no message: a single
// voter's election, or a leader that steps down without a quorum. A member's status is the source only while its log
// shows nothing, because it is up to 100 ms late.
import type {MemberRole, TimelineEvent} from '../../history/timeline.ts';

/** Where raft's own message begins, in zap's JSON, zap's console format, capnslog and raft's default logger. */
const RAFT_LINE = /(?:"msg":"|\t|\| raft: |INFO: )([0-9a-f]{1,16}) (became |switched to configuration )(.*)/;
/** raft: becomeFollower and the like, and switchToConfig, which prints ids in decimal. */
const BECAME = /^(follower|pre-candidate|candidate|leader) at term (\d+)/;
const LEARNERS = / learners=\(([\d ]*)\)/;

interface Known {
  role: MemberRole;
  term: number;
  isLearner: boolean;
  /** The last role is from its log. */
  isLogged: boolean;
  recorded?: string;
}

export class MemberRoles {
  private readonly now: () => number;
  private readonly record: (event: TimelineEvent) => void;
  /** Of running processes. */
  private readonly known = new Map<string, Known>();

  constructor(now: () => number, record: (event: TimelineEvent) => void) {
    this.now = now;
    this.record = record;
  }

  /** Its next process has no role at first, even if it then takes the same one. */
  ended(member: string): void {
    this.known.delete(member);
  }

  /** Does the log of its process show its role? */
  isLogged(member: string): boolean {
    return this.known.get(member)?.isLogged === true;
  }

  /** A line that the member prints now. */
  logged(member: string, line: string): void {
    const [, id, verb, rest = ''] = RAFT_LINE.exec(line) ?? [];
    if (id === undefined) return;
    const [, role, term] = verb === 'became ' ? (BECAME.exec(rest) ?? []) : [];
    if (role !== undefined) this.change(member, {role: role as MemberRole, term: Number(term), isLogged: true});
    else if (verb !== 'became ')
      this.change(member, {
        isLearner:
          LEARNERS.exec(rest)?.[1]
            ?.split(' ')
            .includes(`${BigInt(`0x${id}`)}`) === true,
      });
  }

  /** A status that has arrived now. The request can be much older, because a member answers only once it serves. */
  reported(member: string, status: {isLeader: boolean; term: number; isLearner: boolean}): void {
    const {isLeader, term, isLearner} = status;
    const known = this.known.get(member);
    if (known?.isLogged !== true || term > known.term)
      this.change(member, {role: isLeader ? 'leader' : 'follower', term, isLearner, isLogged: false});
  }

  private change(member: string, changed: Partial<Known>): void {
    const known: Known = {
      role: 'follower',
      term: 0,
      isLearner: false,
      isLogged: false,
      ...this.known.get(member),
      ...changed,
    };
    this.known.set(member, known);
    // raft logs its configuration before its first role.
    if (changed.role === undefined && known.recorded === undefined) return;
    const {term, isLearner} = known;
    const role = isLearner ? 'learner' : known.role;
    const text = `${role} ${term}`;
    if (known.recorded === text) return;
    known.recorded = text;
    this.record({kind: 'role', atUs: this.now(), member, role, term});
  }
}
