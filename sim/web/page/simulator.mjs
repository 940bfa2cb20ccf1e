// The page's end of a worker. Requests are self-contained (sim/web/playground.hpp), so a worker that is busy with an
// obsolete one, or has run out of memory, is replaced.

const compiled = WebAssembly.compileStreaming(fetch("kraftsim.wasm"));

/// Rejects the requests that `abandon` has cut short.
export class Abandoned extends Error {}

export class Simulator {
  #worker = null;
  #waiting = [];  // in the order of the requests

  /// Resolves to the response. An error has `problems`, unless the simulator itself has failed.
  ask(request) {
    const worker = this.#worker ??= this.#start();
    compiled.then(() => worker.postMessage(request), () => {});
    return new Promise((resolve, reject) => this.#waiting.push({resolve, reject}));
  }

  abandon() {
    if (this.#waiting.length > 0) this.#fail(new Abandoned());
  }

  #start() {
    const worker = new Worker("worker.mjs", {type: "module"});
    const fail = (reason) => {
      if (worker === this.#worker) this.#fail(new Error(`The simulator has stopped: ${reason}`));
    };
    compiled.then((module) => worker.postMessage(module), (error) => fail(error.message));
    worker.addEventListener("error", (event) => fail(event.message ?? "its script could not be loaded"));
    worker.addEventListener("message", ({data: {answer, error, problems}}) => {
      if (worker !== this.#worker) return;
      if (error === undefined) return this.#waiting.shift().resolve(answer);
      if (!problems) return fail(`${error}. The run may need more memory than a browser allows.`);
      this.#waiting.shift().reject(Object.assign(new Error(error), {problems}));
    });
    return worker;
  }

  #fail(error) {
    this.#worker.terminate();
    this.#worker = null;
    for (const {reject} of this.#waiting.splice(0)) reject(error);
  }
}

/// "/crash/node: expected ...", with the suggestion first, because a message can list many names.
export const problemText = ({pointer, message, suggestion}) =>
  (suggestion ? `Did you mean ${suggestion}? ` : "") + (pointer ? `${pointer}: ` : "") + message;
