// explain/story/lead.ts: where a maintainer begins to look: the request that has triggered a failure, and the place in
// etcd. Both come from the one run that shows the failure, so they need no shrinking.

import {rpcNameOf} from '../../base/rpcs.ts';
import type {TranscribedCall, Transcript} from '../../cluster/control/members/transcript.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {describeOperation} from '../../history/findings/describe-operation.ts';
import {describeWatch} from '../../history/findings/describe-watch.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import type {Lead, StoryFrame} from '../../reports/story/story.ts';
import {shortName} from '../../sim/linux/executable/go-table.ts';
import {plainRequest, requestTypeOf} from '../script/messages.ts';
import {MessageText} from './actions/message-text.ts';
import {cut} from './causality/phrases.ts';
import {type Subject, subjectOf} from './causality/subject.ts';
import {framesIn, hasCrashedIn, isOfEtcd, shownFrames} from './go-stack.ts';
import {handlerOf} from './handlers.ts';
import type {Seen} from './seen.ts';

const REQUEST_LENGTH_MAX = 200;

const RPC_OF_OPERATION: Readonly<Record<string, string>> = {
  range: 'KV/Range',
  put: 'KV/Put',
  'delete-range': 'KV/DeleteRange',
  txn: 'KV/Txn',
};

interface Trigger {
  readonly rpc: string | undefined;
  readonly text: string;
}

/** The stack names its RPC, the finding does, or the call has ended with the error of the finding. */
function isConcerned({method, failure}: TranscribedCall, finding: Finding): boolean {
  const rpc = rpcNameOf(method);
  const {error, detail, expectation} = finding;
  const isNamed = [finding.rpc, detail, expectation?.split(' ')[0]].includes(rpc);
  return isNamed || hasCrashedIn(rpc, [finding]) || (error !== undefined && failure?.message.endsWith(error) === true);
}

function lastCall({record, steps, finding}: Seen, {calls}: Transcript, untilUs: number): Trigger | undefined {
  const concerned = calls.filter(
    (one) =>
      one.requests.some(({atUs}) => atUs <= untilUs) &&
      sharedCodec().names.includes(rpcNameOf(one.method)) &&
      isConcerned(one, finding),
  );
  // A request that has crashed a process got no answer.
  const call =
    concerned.findLast(({responses}) => finding.stack !== undefined && responses.length === 0) ?? concerned.at(-1);
  const request = call?.requests.findLast(({atUs}) => atUs <= untilUs);
  if (call === undefined || request === undefined) return undefined;
  const rpc = rpcNameOf(call.method);
  const texts = new MessageText(steps, isCasePlan(record.plan) || record.program !== undefined);
  return {rpc, text: `${rpc} ${texts.of(requestTypeOf(rpc), plainRequest(call.method, request.message))}`};
}

function namedByFinding({finding}: Seen, {operations, watch}: Subject): Trigger | undefined {
  const operation = operations.find(({id}) => id === finding.operations?.[0]) ?? operations.at(-1);
  if (finding.watch !== undefined && watch !== undefined) return {rpc: 'Watch/Watch', text: describeWatch(watch)};
  if (operation === undefined || finding.operations === undefined) return undefined;
  return {rpc: finding.rpc ?? RPC_OF_OPERATION[operation.request.kind], text: describeOperation(operation)};
}

/** A module other than etcd's has its version in its path. Go's own files are in its folder, or have no domain with -trimpath. */
const OF_LIBRARY = /^(?!.*go\.etcd\.io\/).*@v\d|\/go[\d.-]*\/src\/[^./]+\/|^[^./]+\//;

/** Without the frames of Go and of libraries around etcd's own. */
export function ownFramesOf({stack = '', accesses}: Finding): StoryFrame[] {
  const all = accesses?.[0]?.stack.map((frame) => ({...frame, name: shortName(frame.name)})) ?? framesIn(stack);
  const own = all.filter((frame) => isOfEtcd(frame) && !OF_LIBRARY.test(frame.file));
  return shownFrames(own, []);
}

export function leadOf(seen: Seen, transcript: Transcript | undefined): Lead {
  const subject = subjectOf(seen);
  const trigger = namedByFinding(seen, subject) ?? (transcript && lastCall(seen, transcript, subject.untilUs));
  const stack = ownFramesOf(seen.finding);
  const handler = stack.length > 0 ? undefined : handlerOf(seen, trigger?.rpc ?? seen.finding.rpc);
  return {
    ...(trigger && {request: cut(trigger.text, REQUEST_LENGTH_MAX)}),
    ...(stack.length > 0 && {stack}),
    ...(handler && {handler}),
  };
}
