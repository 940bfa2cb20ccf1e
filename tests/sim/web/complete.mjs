// What fits at a place of a scenario. "|" is the cursor.
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import {complete} from "../../../sim/web/page/complete.mjs";

const schema = JSON.parse(readFileSync("scenarios/schema/scenario.schema.json", "utf8"));
const fits = (text) => complete(text.replace("|", ""), text.indexOf("|"), schema);
const names = (text) => fits(text).map(({name}) => name);
/// The text once the first that fits is chosen.
const chosen = (text) => {
  const [{text: put, from, to, cursor}] = fits(text), all = text.replace("|", ""), done = all.slice(0, from) + put + all.slice(to);
  return `${done.slice(0, cursor)}|${done.slice(cursor)}`;
};

assert.ok(names("{|}").includes("cluster"));
assert.deepEqual(names('{"version": 1, "dur|"}'), ["duration"]);
assert.equal(chosen('{"version": 1, "dur|"}'), '{"version": 1, "duration": |}');
assert.equal(chosen('{"faults": [{"at": "5s", "pau|'), '{"faults": [{"at": "5s", "pause": {|}');
assert.deepEqual(names('{"faults": [{"pause": {"gc": "g1|"}}]}'), ["g1_6gb", "g1_128gb"]);
assert.deepEqual(names('{"coordination": ["|"]}'), ["kraft", "zookeeper", "migration"]);
assert.deepEqual(names('{"stop_at_first_failover": |}'), ["true", "false"]);
assert.equal(chosen('{"cluster": {"controllers": {"config": {"fetch.timeout|": 5}}}}'),
    '{"cluster": {"controllers": {"config": {"controller.quorum.fetch.timeout.ms"|: 5}}}}');
// What the object has already is not offered, whether it stands before or after.
assert.ok(!names('{"cluster": {"controllers": {}, "|", "brokers": {}}}').some((name) => /^(controllers|brokers)$/.test(name)));
assert.ok(fits("{|}").every(({says}) => says.length > 0));
// Whatever stands there is no reason to fail.
for (const text of ["|", "}}}]|", '{"a": "|', '{"version"|: 1}', '"|', "[[[{|", '{"cluster": 5, |}', '{"x": {"y": {"|']) fits(text);
