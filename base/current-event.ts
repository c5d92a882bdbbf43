// base/current-event.ts: shows which event the simulation of this thread is firing, so that another thread can notice one that never ends
// (base/host/endless-event.ts). The simulation never reads it.

let shown: Int32Array = new Int32Array(1);

/** `event`: its number; 0: none. */
export function showEvent(event: number): void {
  shown[0] = event;
}

/** From now on, the number is written to `shared[0]`. */
export function showEventsIn(shared: Int32Array): void {
  shown = shared;
}
