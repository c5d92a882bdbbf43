// sim/linux/processors/arm64/debugging.ts: what a debugger sees of a thread.
import type {Debugging, ShownRegister} from '../processor.ts';

const general = (name: string, index: number): ShownRegister => ({name, set: 'general', offset: index * 8, bytes: 8});

export const DEBUGGING: Debugging = {
  registers: [
    ...Array.from({length: 30}, (_, index) => general(`x${index}`, index)),
    // Delve knows the frame pointer by both names.
    general('fp', 29),
    general('lr', 30),
    general('sp', 31),
    general('pc', 32),
    ...Array.from(
      {length: 32},
      (_, index): ShownRegister => ({name: `v${index}`, set: 'float', offset: index * 16, bytes: 16}),
    ),
  ],
  // struct user_fpsimd_state
  floatBytes: 528,
};
