// scenarios/audit/token-headers.ts: the JSON gateway takes a token in either of two headers. If it ignores one, any call can
// fail, each in its own way. So after a wrong result the audit tries both, and reports the header in place of the symptom.

import type {Fiber} from '../../base/env/fiber.ts';
import {AUDIT_SYNC_KEY} from '../../cluster/setup/steps/audit-settings.ts';
import {TOKEN_HEADERS} from '../../history/findings/rules/audit.ts';
import {isVulnerability} from '../../history/findings/severity.ts';
import {ERR_USER_EMPTY} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import {WrongResult, wrongResult} from './expect.ts';
import {pageOf} from './http-response.ts';

/** A read changes nothing, so the history does not need it. */
const READ = {method: 'POST', target: '/v3/kv/range', body: JSON.stringify({key: btoa(AUDIT_SYNC_KEY)})};
const SERVER_ERROR = 500;

/** Undefined: the answer shows neither. A user without the permission is recognized too. */
function* isRecognized(auditor: Auditor, member: string, header: string, token: string): Fiber<boolean | undefined> {
  try {
    const {status, body} = yield* pageOf(auditor, member, {...READ, headers: {[header.toLowerCase()]: token}});
    if (body.includes(ERR_USER_EMPTY.message)) return false;
    return status < SERVER_ERROR ? true : undefined;
  } catch (error) {
    if (error instanceof WrongResult) return undefined;
    throw error;
  }
}

export function* withTriedHeaders(auditor: Auditor, wrong: WrongResult): Fiber<WrongResult> {
  const call = wrong.origin?.call;
  if (call?.http === undefined) return wrong;
  const {member, request} = call.http;
  const found = wrong.findingAt({index: 0, line: ''});
  if (isVulnerability(found)) return wrong;
  for (const [header = '', other = ''] of [TOKEN_HEADERS, TOKEN_HEADERS.toReversed()]) {
    const token = request.headers[header.toLowerCase()];
    if (token === undefined || (yield* isRecognized(auditor, member, header, token)) !== false) continue;
    if ((yield* isRecognized(auditor, member, other, token)) !== true) continue;
    return wrongResult('gateway-token', 'audit-header-ignored', {what: found.brief ?? '', header, other}).of(call);
  }
  return wrong;
}
