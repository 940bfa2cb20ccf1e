// The playground in a real browser: a click kills the leader, another one is elected, and the scenario that is left gives
// the same digest on the command line. Ends with 1 and says what is wrong.
//   node tests/sim/web/browser.mjs build/web KRAFTSIM BROWSER FOLDER   screenshots go to FOLDER
import {execFileSync} from "node:child_process";
import {createServer} from "node:http";
import {readFileSync, writeFileSync, existsSync, mkdirSync} from "node:fs";
import {extname, join, normalize} from "node:path";
import {start} from "../../support/browser.mjs";

const [site, kraftsim, browserPath, folder] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});

const TYPES = {".html": "text/html", ".mjs": "text/javascript", ".js": "text/javascript", ".json": "application/json",
               ".css": "text/css", ".wasm": "application/wasm"};
const server = createServer((request, response) => {
  const path = join(site, normalize(new URL(request.url, "http://x").pathname).replace(/\/$/, "/index.html"));
  if (!existsSync(path)) return response.writeHead(404).end();
  response.writeHead(200, {"content-type": TYPES[extname(path)] ?? "text/plain"}).end(readFileSync(path));
});
await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
const address = `http://127.0.0.1:${server.address().port}/`;

const {isFirefox, expect, inspect, end, ...browser} = await start(browserPath);
const DESKTOP = {width: 1440, height: 900};
const open = async (options = {}, where = address) => {
  const page = await browser.open(where, {viewport: DESKTOP, ...options});
  await page.waitForSelector("#happened[data-kind]", {timeout: 60000});
  return page;
};
/// Performs an action and waits for the status message of this kind that it causes.
const until = async (page, kind, action) => {
  await page.locator("#happened").evaluate((status) => { delete status.dataset.kind; });
  await action();
  await page.waitForSelector(`#happened[data-kind=${kind}]`, {timeout: 60000});
};
const select = (page, id, value) => until(page, "ready", () => page.locator(id).selectOption(value));
const reaches = (page, seconds) => page.waitForSelector(`#now[data-seconds="${seconds.toFixed(1)}"]`, {timeout: 60000});
const goTo = async (page, seconds) => {
  await page.locator("#time").fill(String(seconds));
  await reaches(page, seconds);
};
const node = (page, name) => page.locator(`[data-node="${name}"]`).first();
const inject = async (page, type, name) => {
  await page.locator(`#deeds [value=${type}]`).check();
  await until(page, "fault", () => node(page, name).click());
};
const stateOf = (page, name) => node(page, name).getAttribute("data-state");
const names = (page, selector) => page.locator(selector).evaluateAll((all) => all.map((one) => one.dataset.node));
const active = async (page) => (await names(page, "[data-active]"))[0] ?? null;
const figure = (page, key) => page.locator(`[data-figure=${key}]`).last().getAttribute("data-value");

/// Checks that the controls, the status, every node and every timeline are visible without scrolling.
const fitsOneScreen = async (page, what) => {
  const hidden = await page.evaluate(async () => {
    scrollTo(0, 0);
    await new Promise(requestAnimationFrame);
    const parts =
        document.querySelectorAll("#top, #playback, #fault-bar, #apart, [data-figure], [data-node], #runs .lanes");
    const entries = await new Promise((resolve) => {  // also accounts for clipping by a scrolling panel
      const observer = new IntersectionObserver((all) => {
        observer.disconnect();
        resolve(all);
      });
      for (const part of parts) observer.observe(part);
    });
    return entries.filter((entry) => entry.intersectionRatio < 0.99).map(({target}) => target.outerHTML.slice(0, 70));
  });
  expect(hidden.length === 0, [`${what}: the main panels fit one screen`, ...hidden].join("\n      "));
};

try {
  // ---- the dashboard ----
  const page = await open();
  const times = await page.evaluate(() => ({paint: performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
                                            run: performance.getEntriesByName("first-run")[0]?.startTime}));
  console.log(`first paint after ${Math.round(times.paint)} ms, first run after ${Math.round(times.run)} ms`);
  expect(await page.locator("#scenario").inputValue() === "demo_like_for_like", "the fair comparison opens first");
  await select(page, "#scenario", "demo");  // it has dedicated controllers too
  expect((await names(page, "[data-rack=a] [data-node]")).join() === "broker 1,broker 4", "nodes are grouped by rack");
  expect(await figure(page, "offline") === "0" && await figure(page, "under_replicated") === "0",
         "the cluster starts healthy");
  await goTo(page, 14);
  await page.locator("#long").selectOption("30s");
  await inject(page, "pause", "broker 2");
  await inject(page, "partition", "broker 4");
  await goTo(page, 20);
  expect(Number(await figure(page, "offline")) > 0, "the partitions of two unreachable brokers are offline");
  await goTo(page, 32);
  const states = await Promise.all(["controller 3", "broker 1", "broker 2", "broker 4"].map((name) => stateOf(page, name)));
  expect(states.join() === "down,running,paused,isolated", `nodes show their states: ${states}`);
  expect(await figure(page, "offline") === "0" && Number(await figure(page, "under_replicated")) > 0,
         "once they are fenced, their partitions are under-replicated instead");
  await fitsOneScreen(page, "demo");
  await page.screenshot({path: join(folder, "playground.png")});  // docs/figures/playground.png
  await inspect(page, "1440 pixels, light");
  await page.locator("#long").selectOption("10s");

  // ---- a click kills the leader ----
  await select(page, "#scenario", "crash_leader_60s_r3");
  await goTo(page, 2);
  const first = await active(page);
  await inject(page, "crash", first);
  expect(await active(page) === null && await figure(page, "controller") === "none", `a click kills ${first}`);
  await goTo(page, 8);
  const second = await active(page);
  expect(second !== null && second !== first && await figure(page, "controller") === second, `${second} is elected`);

  const digestOf = async (name) => {
    await page.locator("#digest").evaluate((digest) => { digest.textContent = ""; });
    await page.locator("[data-opens=share]").click();
    await page.waitForFunction(() => document.querySelector("#digest").textContent.length === 16);
    const file = join(folder, name), text = await page.locator("#file").inputValue();
    writeFileSync(file, text);
    const told = execFileSync(kraftsim, ["replay", file], {encoding: "utf8"});
    const here = await page.locator("#digest").textContent();
    expect(told.includes(here), `${name}: digest ${here} here, and on the command line: ${told.trim()}`);
    return text;
  };
  const killed = JSON.parse(await digestOf("killed.json"));
  expect(killed.faults.at(-1).crash.restart_after === "10s", "a killed node restarts after the selected duration");

  // ---- back in time, and otherwise ----
  await page.locator("#rewind").click();
  await reaches(page, 0);
  await page.locator("#forward").click();
  await reaches(page, 1);
  expect(await active(page) === first, `back at 1 s ${first} is active again`);
  await inject(page, "pause", first);
  await goTo(page, 6);
  expect(await page.locator("#runs .run").count() === 2, "both timelines are shown");
  await fitsOneScreen(page, "two timelines");
  const file = await digestOf("otherwise.json");

  // ---- the link gives the run to somebody else ----
  await page.evaluate(() => Object.defineProperty(navigator, "clipboard",
      {value: {writeText: async (text) => { window.clipboardText = text; }}}));
  await page.locator("#copy-link").click();
  await page.waitForFunction(() => window.clipboardText);
  const link = await page.evaluate(() => window.clipboardText);
  const theirs = await open({}, link);
  expect(await theirs.locator("#text").inputValue() === file, `a link of ${link.length} characters holds the run`);
  await theirs.waitForSelector("#happened[data-kind=shared]");
  await until(theirs, "shared-changed", () =>
    theirs.evaluate((hash) => { location.hash = hash; }, readFileSync("tests/compat/b66ebc8.link", "utf8").trim()));
  expect(await active(theirs) !== null, "a link of an earlier release runs, and reports that the digest has changed");
  await theirs.close();

  // ---- the keyboard ----
  await select(page, "#scenario", "demo");
  await page.locator("#play").focus();
  await page.keyboard.press("Enter");
  await page.waitForFunction(() => document.querySelector("#now").dataset.seconds > 0.5);
  await page.keyboard.press("Enter");
  expect(await page.locator("#play").getAttribute("data-playing") === "false", "the keyboard starts and pauses playback");
  await page.locator("#deeds [value=pause]").press("ArrowLeft");
  await until(page, "fault", () => node(page, "broker 1").press("Enter"));
  expect(await stateOf(page, "broker 1") === "down", "the keyboard selects a fault and injects it");
  await until(page, "fault", () => page.keyboard.press("Enter"));
  await goTo(page, Math.ceil(await page.locator("#now").getAttribute("data-seconds")) + 4);  // a start takes 3 s
  expect(await stateOf(page, "broker 1") !== "down", "the node keeps the focus, and starts again");

  // ---- KRaft beside ZooKeeper: one click strikes both ----
  await select(page, "#coordination", "both");
  await goTo(page, 3);
  const [controller, broker] = await names(page, "[data-active]");
  expect(controller.startsWith("controller") && broker.startsWith("broker"), "each cluster has its active controller");
  await inject(page, "crash", controller);
  await goTo(page, 8);
  expect((await names(page, "[data-mode=kraft] [data-active]")).length === 1 && await figure(page, "controller") === "none",
         "KRaft has another one after 5 s, ZooKeeper has none");
  await fitsOneScreen(page, "both modes");

  // ---- a cut between two groups ----
  await select(page, "#coordination", "kraft");
  await goTo(page, 3);
  await page.locator("[value=apart]").check();
  await page.locator("[data-active]").click();
  if (isFirefox) await node(page, "broker 5").click();
  else await node(page, "broker 5").dragTo(page.locator("#apart"));
  await page.waitForFunction(() => document.querySelectorAll("[data-selected]").length === 2);
  await until(page, "fault", () => page.locator("#apart .primary").click());
  await goTo(page, 9);
  expect((await names(page, "[data-node][data-state=isolated]")).length === 2, "two nodes are isolated");
  expect(await page.locator("#runs .story li").count() > 1, "the cut has an effect");

  // ---- every message ----
  await page.locator("#every-event").click();
  await page.locator(".finder input").fill("lost");
  await page.locator(".finder input").press("Enter");
  expect((await page.locator(".chain [aria-current]").textContent()).includes("lost"),
         "a message that the cut lost is found");
  expect(await figure(page, "verdict") === "passed", "a complete run has its final verdict");

  // ---- many seeds: a distribution grows, and a dot is a run ----
  await until(page, "ready", () => page.locator("#start").click());
  await goTo(page, 3);
  await inject(page, "crash", "controller 1");
  await page.locator("[data-opens=crowd]").click();
  await page.locator("#so-many").selectOption("50");
  await page.locator("#run-many").click();
  await page.waitForFunction(() => document.querySelector("#ran-many").dataset.done > 2, null, {timeout: 60000});
  expect(await page.locator("#ran-many").getAttribute("data-done") < 50, "the distribution is seen while it grows");
  await page.waitForSelector('#ran-many[data-done="50"]', {timeout: 240000});
  const slowest = page.locator(".spread tbody tr").first().locator("button").last();
  const [seed] = (await slowest.textContent()).match(/\d+$/);
  await page.screenshot({path: join(folder, "crowd.png"), fullPage: true});
  await until(page, "seed", () => slowest.click());
  expect(await page.locator("#luck").inputValue() === seed, `a click opens seed ${seed}, the slowest`);
  expect(await page.locator("#runs .story [data-kind=fault]").count() === 2, "with the injected fault");

  // ---- the editor ----
  await page.locator("[data-opens=writing]").click();
  await page.locator("#text").fill('{"version": 1,\n "duratoin": "10s"}');
  await page.locator('#problems [data-line="2"]', {hasText: "duration"}).waitFor();
  await page.locator("#text").fill('{"version": 1, "faults": [{"at": "5s", "pau');
  await page.locator("#text").press("End");
  await page.waitForFunction(() => document.querySelector("#fits").textContent === "pause");
  await page.locator("#text").press("Control+ ");
  await page.keyboard.press("Enter");
  expect((await page.locator("#text").inputValue()).endsWith('"at": "5s", "pause": {}'), "the keyboard completes a key");
  await page.waitForFunction(() => document.querySelector("#fits").textContent.includes("node"));
  const markup = "<img src=x>";
  await page.locator("#text").fill(JSON.stringify({version: 1, description: markup, duration: "10s", coordination: ["kraft"],
                                                   cluster: {controllers: {count: 3}, brokers: {count: 1, racks: [markup]}}}));
  await until(page, "ready", () => page.locator("#apply").click());
  expect(await page.locator("#scenario").inputValue() === "", "an edited scenario is not listed as a built-in one");
  expect(await page.locator("[data-rack]").getAttribute("data-rack") === markup && await page.locator("img").count() === 0,
         "text from a scenario is not interpreted as HTML");

  // ---- a guided scene ----
  await page.locator("#scenes button").nth(1).click();
  await page.waitForSelector("#play[data-playing=true]");
  await page.locator("#speed").selectOption("20");
  await reaches(page, 7);
  expect(await page.locator("#told").isVisible(), "a guided scene plays to its first stop");
  await fitsOneScreen(page, "a guided scene");
  await page.close();

  // ---- looks ----
  for (const [width, height, colorScheme] of [[400, 800, "light"], [1440, 900, "dark"], [2500, 1400, "light"]]) {
    const seen = await open({viewport: {width, height}, colorScheme,
                             ...isFirefox ? {} : {isMobile: width < 500, hasTouch: width < 500}});
    await goTo(seen, 12);
    await inject(seen, "pause", "broker 1");
    await goTo(seen, 21.9);
    await seen.screenshot({path: join(folder, `${width}.png`), fullPage: true});
    await inspect(seen, `${width} pixels, ${colorScheme}`);
    await seen.close();
  }
} catch (error) {
  expect(false, error.stack);
} finally {
  server.close();
  await end();
}
