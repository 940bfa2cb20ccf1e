// Runs scenarios in WebAssembly and prints what each run ended in, for tests that compare it with the native program.
//   node tests/sim/web/digests.mjs build/web/kraftsim.wasm 1,2,3 scenarios/demo.json...
import {readFileSync} from "node:fs";
import {basename} from "node:path";
import {load} from "../../../sim/web/page/kraftsim.mjs";

const [program, seeds, ...files] = process.argv.slice(2);
const ask = await load(await WebAssembly.compile(readFileSync(program)));
for (const file of files) {
  for (const seed of seeds.split(",")) {
    const {digests} = ask({do: "export", work: {text: readFileSync(file, "utf8"), seed, mode: "both", faults: []}});
    for (const digest of Object.values(digests)) console.log(basename(file, ".json"), seed, digest);
  }
}
