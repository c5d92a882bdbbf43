// checkers/cluster/member-deaths.ts: no member exits because of a committed entry, if etcd's documentation supports the releases of the cluster
// together: adjacent minors, any patches (etcd.io, upgrade guides). Some exits are by design and no finding: a member below the cluster version
// does not run (mustDetectDowngrade), 3.5 does not run during a downgrade to another version, and 3.3 and older have no learners.
import type {ClusterLog} from '../../history/cluster-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {ClusterLife} from './cluster-life.ts';
import {MINOR_3_3, MINOR_3_5, minorOf} from './versions.ts';

/** One finding for each member and message. */
export function checkMemberDeaths({events, undocumented}: ClusterLog): Finding[] {
  if (undocumented !== undefined) return [];
  const findings: Finding[] = [];
  const life = new ClusterLife();
  const reported = new Set<string>();
  for (const event of events) {
    if (event.kind === 'down' && event.how === 'panic') {
      const {member, message = 'no message', entry, atUs} = event;
      const release = life.members.get(member)?.release;
      const key = `${member}/${message}`;
      if (release !== undefined && isSupported(life, release, message) && !reported.has(key)) {
        reported.add(key);
        const mix = {releases: life.listed().map((listed) => listed.release), version: life.version};
        findings.push(finding('member-died', {member, release, entry, ...mix, error: message, atUs}));
      }
    }
    life.apply(event);
  }
  return findings;
}

function isSupported(life: ClusterLife, release: string, message: string): boolean {
  const own = minorOf(release);
  const minors = [own, ...life.listed().flatMap(({release: other}) => (other === undefined ? [] : [minorOf(other)]))];
  if (Math.max(...minors) - Math.min(...minors) > 1) return false;
  const {version, job} = life;
  if (version !== undefined && own < version) return false;
  if (own === MINOR_3_5 && job?.enabled === true && job.target !== own) return false;
  return own > MINOR_3_3 || !message.includes('ConfChange type');
}
