// tools/mutants/regressions-kept-aside.ts: regressions that were drawn by a seed. No scenario or check was made with a look at them, so they show
// what campaigns find of defects that are new to them. Do not tune anything for them.
import type {Mutant} from './mutant.ts';

export const KEPT_ASIDE: readonly Mutant[] = [];
