// For generated scenarios with expectations, the page's sweep has the verdict and every figure of `kraftsim sweep`.
// Both reports are compared as text, section by section, and so are the data of their distributions.
import {readFileSync} from "node:fs";
import {join} from "node:path";
import {randomOf, run} from "./driver.mjs";

const SCENARIOS = 20, SEEDS = 6;

function generate({below, pick}) {
  const node = () => pick(["active_controller", "broker:1", "broker:any", "coordinator:leader"]);
  const length = () => `${1 + below(12)}s`;
  const fault = () => ({at: `${1 + below(5)}s`, ...pick([
    {crash: {node: node(), restart_after: length()}}, {pause: {node: node(), for: length()}},
    {partition: {isolate: node(), for: length()}}, {stall_disk: {node: node(), for: length()}}])});
  const expectation = () => ({
    metric: pick(["unavailable_controller_longest", "unavailable_partitions_longest", "unavailable_changes_longest"]),
    ...pick([{}, {over: "sweep"}]), [pick(["max", "p50", "p90"])]: {below: pick(["1s", "5s", "10s", "20s", "20s"])}});
  return {version: 1, description: "Generated.", duration: pick(["15s", "25s"]),
          coordination: pick([["kraft"], ["kraft"], ["zookeeper"], ["kraft", "zookeeper"]]),
          cluster: {topics: [{partitions: 3 + below(6), replication: 3}]},
          workload: [{create_topics: {every: "500ms", partitions: 1, replication: 3}}],
          faults: Array.from({length: 1 + below(2)}, fault), expect: Array.from({length: 1 + below(2)}, expectation)};
}

/// Runs in the page. The sections with an id are embedded runs, which the playground opens instead. The compilers differ.
function sectionsOf(root, html) {
  const report = html ? new DOMParser().parseFromString(html, "text/html") : root.cloneNode(true);
  for (const control of report.querySelectorAll("button, .spread")) control.remove();
  return [...report.querySelectorAll(".card:not([id])")].map((card) => card.textContent.replace(/^Build .*/m, ""));
}

await run(async ({open, expect, kraftsim, folder}) => {
  const user = await open(), verdicts = new Set();
  await user.page.evaluate(() => {
    const original = enhance;
    enhance = (root, charts, options) => original(root, window.lastCharts = charts, options);
  });
  await user.select("#mode", "both");
  for (let seed = 1; seed <= SCENARIOS; ++seed) {
    const text = JSON.stringify(generate(randomOf(seed)));
    await user.write(text);
    await user.sweep(SEEDS);
    kraftsim(text, "sweep", "--seeds", `1-${SEEDS}`, "--html", "sweep.html");
    const html = readFileSync(join(folder, "sweep.html"), "utf8");
    const [ours, theirs] =
        await Promise.all([null, html].map((one) => user.at("#sweep-report").evaluate(sectionsOf, one)));
    const dotsOf = ([{sides}]) => JSON.stringify(sides.map(({dots, failed}) => [dots, failed]));
    const hasSameDots = dotsOf(await user.page.evaluate(() => lastCharts)) ===
        dotsOf(JSON.parse(html.match(/id="charts">(.*?)<\/script>/s)[1]));
    const verdict = await user.at("#sweep-report .verdict").getAttribute("data-verdict");
    const differing = theirs.findIndex((section, i) => section !== ours[i]);
    verdicts.add(verdict);
    expect(differing < 0 && ours.length === theirs.length && hasSameDots,
           `scenario ${seed}: ${verdict}, ${theirs.length} sections` +
        (differing < 0 ? "" : `\n${text}\npage: ${ours[differing]}\ncommand: ${theirs[differing]}`));
  }
  expect(verdicts.has("passed") && verdicts.has("failed"), `the scenarios have several verdicts: ${[...verdicts]}`);
});
