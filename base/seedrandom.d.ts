declare module 'seedrandom/lib/xor128.js' {
  export interface Generator {
    (): number;
    int32(): number;
    quick(): number;
    double(): number;
    /** Only with the option `state`. */
    state(): {readonly x: number; readonly y: number; readonly z: number; readonly w: number};
  }
  export default function xor128(seed?: number | string, options?: {readonly state: boolean}): Generator;
}
