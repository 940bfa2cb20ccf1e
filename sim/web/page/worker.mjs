// The simulator in a thread of its own, so that the page never waits. The first message is the compiled module. Each
// later one is a request, to which it responds in order with {answer} or {error, problems}.
import {load} from "./kraftsim.mjs";

let loaded = null;

addEventListener("message", async ({data}) => {
  if (!loaded) return void (loaded = load(data));
  try {
    postMessage({answer: (await loaded)(data)});
  } catch (error) {
    postMessage({error: error.message, problems: error.problems});
  }
});
