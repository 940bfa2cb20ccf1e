// The user's work, {text, seed, mode, faults}, with its history. A work is never modified: a change makes a new one.
// Everything else on the page derives from `History.work`. It needs no DOM, so that tests can run it in Node.

const KEY = "kraftsim.playground";
const MOST_STEPS = 200;

export const isSeed = (text) => /^\d{1,20}$/.test(text) && BigInt(text) < 2n ** 64n;
const isWork = (work) => ["text", "seed", "mode"].every((key) => typeof work?.[key] === "string") &&
    isSeed(work.seed) && Array.isArray(work.faults);
export const areEqual = (a, b) => ["text", "seed", "mode"].every((key) => a[key] === b[key]) &&
    JSON.stringify(a.faults) === JSON.stringify(b.faults);

/// Also of a text that is being edited, and is not valid JSON.
const replaySection = (text) => text.match(/"replay"\s*:\s*\{[^}]*/)?.[0];

/// The run that a file records: with the seed of its replay section, and in its first mode unless one is given.
export function workOf(text, mode = "") {
  const seed = replaySection(text)?.match(/"seed"\s*:\s*"?(\d+)/)?.[1] ?? "1";
  return {text, seed: isSeed(seed) ? seed : "1", mode, faults: []};
}

/// A text with another replay section records another run, which has its own seed and faults.
export function withText(work, text) {
  const section = replaySection(text);
  return section && section !== replaySection(work.text) ? workOf(text) : {...work, text};
}

/// Invariant: once it has a work, `#steps[#position]` is that work, and the stores have it unless `isSaved` is false.
export class History extends EventTarget {
  #steps = [];
  #position = -1;
  #series = null;  // of the last change
  #stores;
  isSaved = true;

  /// `stores`: functions that return a Storage, or throw. It starts with the first history that it finds in them.
  constructor(stores) {
    super();
    this.#stores = stores;
    for (const store of stores) {
      try {
        const {steps, position} = JSON.parse(store().getItem(KEY));
        if (!steps.every(isWork) || !Number.isInteger(position) || !steps[position]) continue;
        [this.#steps, this.#position] = [steps, position];
        return;
      } catch {
        // The store is disabled, empty or damaged.
      }
    }
  }

  get work() { return this.#steps[this.#position]; }
  get canUndo() { return this.#position > 0; }
  get canRedo() { return this.#position + 1 < this.#steps.length; }

  /// `make` gets the former work and returns the next. Consecutive changes of one `series`, such as typing, are one
  /// step, and `make` then gets the work from before all of them.
  change(make, series = null) {
    const continues = series !== null && series === this.#series;
    const kept = this.#steps.slice(0, this.#position + (continues ? 0 : 1)), next = make(kept.at(-1));
    if (this.work && areEqual(next, this.work)) return;
    this.#steps = [...kept, Object.freeze(next)].slice(-MOST_STEPS);
    this.#moveTo(this.#steps.length - 1, series);
  }
  undo() { if (this.canUndo) this.#moveTo(this.#position - 1); }
  redo() { if (this.canRedo) this.#moveTo(this.#position + 1); }

  #moveTo(position, series = null) {
    [this.#position, this.#series] = [position, series];
    const save = (store, steps, at) => {
      try {
        store().setItem(KEY, JSON.stringify({steps, position: at}));
        return true;
      } catch {
        return false;
      }
    };
    // If the history exceeds the quota, the present work may still fit.
    this.isSaved = this.#stores.map((store) => save(store, this.#steps, position) || save(store, [this.work], 0))
        .includes(true);
    this.dispatchEvent(new Event("change"));
  }
}
