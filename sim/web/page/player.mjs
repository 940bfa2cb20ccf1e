// The time at which the work is shown, playback, and the view (sim/web/view.hpp) of the work at that time.
// It has one request in progress at most, and then requests the view that is wanted by then.
import {Abandoned, Simulator} from "./simulator.mjs";

export const SECOND = 1e9;
const TICK_MS = 80;
const PATIENCE_MS = 1000;  // with a request that is obsolete

/// Dispatches "change" whenever `shown`, `isPlaying` or `isBusy` may have changed. Other parts dispatch "open" on it
/// before they start another run, and "look" with a time range for the timelines.
export class Player extends EventTarget {
  simulator = new Simulator();
  /// {work, now, traced}, with its `view` or its `error`. Unless `isBusy`, it is that of the present work.
  shown = null;
  isPlaying = false;
  isBusy = false;
  speed = 1;
  pauses = [];  // the times at which playback stops, in ascending order
  #history;
  #now = 0;
  #traced = false;
  #edits = [];
  #asked = null;
  #timer = 0;

  constructor(history) {
    super();
    this.#history = history;
    history.addEventListener("change", () => {
      this.#traced = false;
      this.update();
    });
  }

  get now() { return this.#now; }
  get view() { return this.shown?.view; }

  /// Times are whole milliseconds, so that injected faults have times that can be read.
  seek(ns, traced = false) {
    this.#now = Math.max(0, Math.round(ns / 1e6) * 1e6);
    this.#traced = traced;
    this.update();
  }

  play(isPlaying) {
    this.isPlaying = isPlaying;
    clearInterval(this.#timer);
    let before = performance.now();
    const tick = () => {
      if (this.isBusy) return;
      const real = performance.now(), pause = this.pauses.find((ns) => ns > this.#now) ?? Infinity;
      const next = this.#now + Math.min(real - before, 1000) * 1e6 * this.speed;
      before = real;
      if (next >= pause) this.play(false);
      this.seek(Math.min(next, pause));
    };
    if (isPlaying) this.#timer = setInterval(tick, TICK_MS);
    this.#announce();
  }

  /// Changes the work's faults by this request, at the present time. Rejects if the simulator refuses it.
  edit(request) {
    return new Promise((resolve, reject) => {
      this.#edits.push({request, seen: this.shown.work, resolve, reject});
      this.update();
    });
  }

  async update() {
    const asked = this.#asked, wasBusy = this.isBusy;
    this.isBusy = true;
    this.#announce();
    if (wasBusy) {
      setTimeout(() => {
        if (asked && asked === this.#asked && this.#isObsolete(asked)) this.simulator.abandon();
      }, PATIENCE_MS);
      return;
    }
    await null;  // the caller may go on to change the work or the time
    while (this.#edits.length > 0 || !this.#isCurrent()) {
      await (this.#edits.length > 0 ? this.#applyEdit(this.#edits.shift()) : this.#fetchView());
    }
    this.isBusy = false;
    this.#announce();
  }

  #announce() { this.dispatchEvent(new Event("change")); }
  #isObsolete({work, now, traced}) { return work !== this.#history.work || now > this.#now || traced !== this.#traced; }
  #isCurrent() { return this.shown && !this.#isObsolete(this.shown) && this.shown.now === this.#now; }

  async #applyEdit({request, seen, resolve, reject}) {
    const {work} = this.#history;
    if ("number" in request && seen !== work) return resolve();  // it may be another fault's by now
    try {
      const next = await this.simulator.ask({...request, work, now_ns: this.#now});
      if (work === this.#history.work) this.#history.change(() => next);
      resolve();
    } catch (error) {
      reject(error);
    }
  }

  async #fetchView() {
    const asked = this.#asked = {work: this.#history.work, now: this.#now, traced: this.#traced};
    const response = await this.simulator.ask({do: "view", work: asked.work, now_ns: asked.now, traced: asked.traced})
        .then((view) => ({view}), (error) => ({error}));
    this.#asked = null;
    if (response.error instanceof Abandoned || this.#isObsolete(asked)) return;
    if (response.view && asked.now === this.#now) this.#now = asked.now = response.view.now_ns;  // it may have ended
    this.shown = {...asked, ...response};
    if (response.error || response.view.over) this.play(false); else this.#announce();
  }
}
