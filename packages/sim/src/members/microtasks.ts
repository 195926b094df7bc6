/** Node's internal function that drains the microtask queue synchronously. */
const drain: unknown = Reflect.get(process, '_tickCallback');

/**
 * Drains promise callbacks between simulated events, which makes the storage's and the SDK's promises deterministic. It
 * does not work from inside a microtask, because V8 never drains the queue reentrantly.
 */
export class Microtasks {
  readonly #drain: () => void;
  #touched = false;

  constructor() {
    // The public alternative, yielding to the event loop after each event, costs a quarter of the run time.
    if (typeof drain !== 'function') throw new Error('this version of Node has no process._tickCallback');
    this.#drain = () => void Reflect.apply(drain, process, []);
  }

  /** Notes that a promise was created or settled, so that the next `settle` drains the queue. */
  touch(): void {
    this.#touched = true;
  }

  settle(): void {
    if (!this.#touched) return;
    this.#touched = false;
    this.#drain();
  }
}
