// history/timeline-schema.ts: the events of timeline.ts in a run record.
import {z} from 'zod';
import {operatorStepSchema} from './operator-step-schema.ts';
import {RESPONSE_PROBLEMS} from './unexpected-response.ts';

const count = z.int().min(0);
const atUs = z.int().min(0);
const member = z.string();
const role = z.enum(['follower', 'pre-candidate', 'candidate', 'leader', 'learner']);

export const stackSchema = z.array(z.strictObject({name: z.string(), file: z.string(), line: z.int()}));

const noteAbout = z.discriminatedUnion('kind', [
  z.strictObject({kind: z.literal('step'), step: operatorStepSchema, isInner: z.boolean().optional()}),
  z.strictObject({kind: z.literal('snapshot-installed'), index: count}),
  z.strictObject({
    kind: z.literal('function-hit'),
    name: z.string(),
    hits: count,
    how: z.enum(['stall', 'kill', 'power-off']),
    delayUs: count,
  }),
  z.strictObject({
    kind: z.literal('stalls'),
    at: z.enum(['locks', 'lines']),
    places: z.array(z.strictObject({name: z.string(), stack: stackSchema})),
    stalls: z.array(z.tuple([atUs, count, count])),
  }),
  z.strictObject({kind: z.literal('go-variables'), set: z.array(z.string()), missing: z.array(z.string())}),
  z.strictObject({
    kind: z.literal('lost-changes'),
    lost: z.array(z.strictObject({path: z.string(), change: z.enum(['write', 'creation', 'rename', 'removal'])})),
  }),
  z.strictObject({kind: z.literal('mark'), text: z.string(), isFailure: z.boolean().optional()}),
  z.strictObject({kind: z.literal('tls'), text: z.string()}),
  z.strictObject({kind: z.literal('connection'), text: z.string()}),
  z.strictObject({kind: z.literal('idle-fault'), reason: z.string()}),
  z.strictObject({
    kind: z.literal('unexpected-response'),
    method: z.string(),
    problem: z.enum(RESPONSE_PROBLEMS),
    watch: z.int().min(0).optional(),
    end: z.string().optional(),
    next: z.string().optional(),
  }),
  z.strictObject({kind: z.literal('unsent-requests'), count: z.int().min(1), reason: z.string()}),
]);

export const timelineEventSchema = z.discriminatedUnion('kind', [
  z.strictObject({kind: z.literal('start'), atUs, member, release: z.string()}),
  z.strictObject({
    kind: z.literal('stop'),
    atUs,
    member,
    how: z.enum(['kill', 'power-off', 'panic', 'stop']),
    message: z.string().optional(),
    lastWords: z.string().optional(),
  }),
  z.strictObject({kind: z.literal('role'), atUs, member, role, term: count}),
  z.strictObject({
    kind: z.literal('fault'),
    atUs,
    untilUs: atUs.optional(),
    fault: z.string(),
    members: z.array(member),
    detail: z.string(),
    awaited: z.strictObject({state: z.string(), member, atUs}).optional(),
    failpoint: z.strictObject({name: z.string(), how: z.string(), afterHits: count}).optional(),
    partition: z.strictObject({shape: z.string(), clientsToo: z.boolean()}).optional(),
    clock: z.strictObject({stepUs: z.int()}).optional(),
  }),
  z.strictObject({kind: z.literal('phase'), atUs, phase: z.enum(['safety', 'heal', 'liveness'])}),
  z.strictObject({
    kind: z.literal('note'),
    atUs,
    member,
    text: z.string(),
    about: noteAbout.optional(),
    stack: stackSchema.optional(),
  }),
]);
