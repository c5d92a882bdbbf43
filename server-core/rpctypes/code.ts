// server-core/rpctypes/code.ts: gRPC's status codes. google.golang.org/grpc/codes.

/** Numbers of the codes of errors; 0 is OK. */
export const CODE_NUMBERS = Object.freeze({
  Canceled: 1,
  Unknown: 2,
  InvalidArgument: 3,
  DeadlineExceeded: 4,
  NotFound: 5,
  AlreadyExists: 6,
  PermissionDenied: 7,
  ResourceExhausted: 8,
  FailedPrecondition: 9,
  Aborted: 10,
  OutOfRange: 11,
  Unimplemented: 12,
  Internal: 13,
  Unavailable: 14,
  DataLoss: 15,
  Unauthenticated: 16,
});

/** The code of an error by name. */
export type GrpcCode = keyof typeof CODE_NUMBERS;

export const isGrpcCode = (name: unknown): name is GrpcCode =>
  typeof name === 'string' && Object.hasOwn(CODE_NUMBERS, name);

const NAMES = new Map<number, GrpcCode>(
  Object.entries(CODE_NUMBERS).map(([name, number]) => [number, name as GrpcCode]),
);

/** 9 -> 'FailedPrecondition'. A number without a name is Unknown, as in grpc-go. */
export const codeOf = (number: number): GrpcCode => NAMES.get(number) ?? 'Unknown';
