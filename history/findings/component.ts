// history/findings/component.ts: the part of etcd that a finding is about: the server, a proxy, the Go client, or one of
// its packages.
import {CLIENT_PACKAGES, type ClientPackage, isIntermediary} from '../through.ts';
import type {Subject} from './rule.ts';

export interface Blamed extends Pick<Subject, 'program' | 'detail'> {
  /** An experiment has shown that the failure needs this package of the client. */
  readonly package?: ClientPackage | undefined;
}

/** The detail of a package's own rules begins with its name, and so does the function in which it has crashed or leaked. */
export function packageOf({program, detail = '', package: tried}: Blamed): ClientPackage | undefined {
  const [firstWord = ''] = detail.toLowerCase().split(/\W/, 1);
  return program === 'clientv3' ? (tried ?? CLIENT_PACKAGES.find((name) => name === firstWord)) : undefined;
}

/** `server`, `grpc-proxy`, `gateway`, `clientv3`, or a package such as `clientv3/leasing`. */
export function componentOf(finding: Blamed): string {
  if (!isIntermediary(finding.program)) return 'server';
  return [finding.program, packageOf(finding) ?? []].flat().join('/');
}

/** `blamed`: see that field of a record. */
export const withBlame = <One extends Blamed>(
  finding: One,
  blamed: Omit<Blamed, 'detail'> | undefined,
): One & Blamed => (blamed === undefined ? finding : {...finding, program: blamed.program, package: blamed.package});
