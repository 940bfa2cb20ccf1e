// Prints the events that a page holds, a line each, as its script reads them: cause, node, time, kind, text.
//   node tests/sim/report/events.mjs RUN.html
import {readFileSync} from "node:fs";
import {runInThisContext} from "node:vm";

const page = readFileSync(process.argv[2], "utf8");
const Events = runInThisContext(`${readFileSync("sim/report/html/events.js", "utf8")}; Events`);
for (const {events: packed} of JSON.parse(/id="charts">(.*?)<\/script>/s.exec(page)[1])) {
  const events = new Events(packed), lines = [];
  for (let i = 0; i < events.count; ++i) {
    const {node, kind, sender} = events.forms[events.form[i]], [text, did] = events.text(i).split("\n");
    lines.push([events.cause[i], events.nodes[node] ?? "-", events.at[i], kind, events.nodes[sender] ?? "-", text, did ?? ""].join("\t"));
  }
  process.stdout.write(lines.join("\n") + "\n");
}
