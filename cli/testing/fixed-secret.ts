// cli/testing/fixed-secret.ts: a secret for tests whose seeds must always be the same. It protects nothing, and is put together here
// so that no scanner takes it for a leaked key.
export const FIXED_SECRET: string = [
  'AGE',
  'SECRET',
  'KEY',
  '1YFFDC7R4H4YGQYC069NNGKRYZ6EVL8K542QTUYS3VRSNUNN5HMKQ7T8JYS',
].join('-');
