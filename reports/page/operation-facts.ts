// reports/page/operation-facts.ts: all facts about one operation, from the columns.
import {KINDS, type OperationKind} from '../describe.ts';
import {OUTCOMES, type OutcomeKind} from '../run/view-types.ts';
import type {RunPage} from './run-page.ts';

export interface OperationFacts {
  readonly id: number;
  readonly client: number;
  readonly kind: OperationKind;
  readonly outcomeKind: OutcomeKind;
  readonly isSerializable: boolean;
  readonly request: string;
  readonly outcome: string;
  /** The member that responded; empty: none. */
  readonly member: string;
  /** 0: no revision in the response. */
  readonly revision: number;
  readonly callUs: number;
  /** -1: open. */
  readonly returnUs: number;
}

export function operationFacts(
  {head, operations: {columns, textOf}}: Pick<RunPage, 'head' | 'operations'>,
  operation: number,
): OperationFacts {
  const of = (column: ArrayLike<number>) => column[operation] as number;
  return {
    id: of(columns.id),
    client: head.clients[of(columns.client)]?.client ?? 0,
    kind: KINDS[of(columns.kind)] ?? 'get',
    outcomeKind: OUTCOMES[of(columns.outcome)] ?? 'ok',
    isSerializable: of(columns.serializable) === 1,
    ...textOf(operation),
    member: head.members[of(columns.member) - 1]?.name ?? '',
    revision: of(columns.revision),
    callUs: of(columns.callUs),
    returnUs: of(columns.returnUs),
  };
}
