// The simulator in JavaScript: what kraftsim.wasm needs of a system, and one function to ask it things.
// Runs in a browser's worker and in Node. What can be asked: sim/web/playground.hpp.

/// `module`: a WebAssembly.Module. Returns ask(request) -> answer, both plain objects; throws an Error with `problems`.
export async function load(module) {
  const BAD_DESCRIPTOR = 8, NOT_SUPPORTED = 52;  // WASI's numbers for what has gone wrong
  let memory, said = "";
  const view = () => new DataView(memory.buffer);
  const bytes = (at, size) => new Uint8Array(memory.buffer, at, size);
  const system = {
    clock_time_get: (clock, precision, at) => {  // real time, which no run depends on: how long it took
      view().setBigUint64(at, BigInt(Math.round(performance.now() * 1e6)), true);
      return 0;
    },
    environ_sizes_get: (count, size) => {
      view().setUint32(count, 0, true);
      view().setUint32(size, 0, true);
      return 0;
    },
    environ_get: () => 0,
    fd_prestat_get: () => BAD_DESCRIPTOR,
    fd_write: (descriptor, pieces, count, written) => {  // the last words of a program that gives up
      let sum = 0;
      for (let i = 0; i < count; ++i) {
        const [at, size] = [0, 4].map((offset) => view().getUint32(pieces + 8 * i + offset, true));
        said += new TextDecoder().decode(bytes(at, size));
        sum += size;
      }
      view().setUint32(written, sum, true);
      return 0;
    },
    proc_exit: (code) => { throw new Error(`kraftsim exited with code ${code}: ${said}`); },
  };
  const imports = {};
  for (const {module: from, name} of WebAssembly.Module.imports(module)) {
    (imports[from] ??= {})[name] = system[name] ?? (() => NOT_SUPPORTED);
  }
  const {exports} = await WebAssembly.instantiate(module, imports);
  memory = exports.memory;
  exports._initialize();
  return (request) => {
    const asked = new TextEncoder().encode(JSON.stringify(request));
    bytes(exports.kraftsim_request(asked.length), asked.length).set(asked);
    let at;
    try {
      at = exports.kraftsim_answer();
    } catch (error) {
      throw new Error(`${error.message} ${said}`.trim());
    }
    const answer = JSON.parse(new TextDecoder().decode(bytes(at, exports.kraftsim_answer_size())));
    if (answer.error !== undefined) throw Object.assign(new Error(answer.error), {problems: answer.problems});
    return answer;
  };
}
