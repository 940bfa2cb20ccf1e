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
               ".wasm": "application/wasm"};
const server = createServer((request, response) => {
  const path = join(site, normalize(new URL(request.url, "http://x").pathname).replace(/\/$/, "/index.html"));
  if (!existsSync(path)) return response.writeHead(404).end();
  response.writeHead(200, {"content-type": TYPES[extname(path)] ?? "text/plain"}).end(readFileSync(path));
});
await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
const address = `http://127.0.0.1:${server.address().port}/`;

const {isFirefox, expect, inspect, end, ...browser} = await start(browserPath);
const open = async (options = {}, where = address) => {
  const page = await browser.open(where, options);
  await page.waitForFunction(() => !document.querySelector("#play").disabled, null, {timeout: 60000});
  return page;
};
const active = (page) => page.evaluate(() => document.querySelector("#nodes .active b")?.textContent ?? null);
const goTo = async (page, seconds) => {
  await page.locator("#time").fill(String(seconds));
  await page.waitForFunction((s) => document.querySelector("#now").textContent.startsWith(`${s.toFixed(1)} s`), seconds);
};

try {
  // ---- a click kills the leader ----
  const page = await open({viewport: {width: 1280, height: 900}});
  await page.locator("#scenario").selectOption("crash_leader_60s_r3");
  await page.waitForFunction(() => document.querySelector("#now").textContent.startsWith("0.0 s"));
  await goTo(page, 2);
  const first = await active(page);
  await page.locator("#nodes .active").click();
  await page.waitForFunction(() => document.querySelector("#happened").textContent.includes("is killed"));
  expect(await active(page) === null, `a click kills ${first}: nobody is active`);
  await goTo(page, 8);
  const second = await active(page);
  expect(second !== null && second !== first, `${second} is elected`);

  const digestOf = async (name) => {
    await page.locator("#share").evaluate((details) => { details.open = false; });
    await page.locator("#digest").evaluate((digest) => { digest.textContent = ""; });
    await page.locator("#share > summary").click();
    await page.waitForFunction(() => document.querySelector("#digest").textContent.length === 16);
    const file = join(folder, name);
    writeFileSync(file, await page.locator("#file").inputValue());
    const told = execFileSync(kraftsim, ["replay", file], {encoding: "utf8"});
    const here = await page.locator("#digest").textContent();
    expect(told.includes(`digest ${here}`), `${name}: digest ${here} here, and on the command line: ${told.trim()}`);
  };
  await digestOf("killed.json");

  // ---- back in time, and otherwise ----
  await goTo(page, 1);
  expect(await active(page) === first, `back at 1 s ${first} is active again`);
  await page.locator("[value=pause]").check();
  await page.locator("#nodes .active").click();
  await page.waitForFunction(() => document.querySelector("#happened").textContent.includes("stops running"));
  await goTo(page, 6);
  expect(await page.locator("#runs h2").count() === 2, "both futures are seen");
  await digestOf("otherwise.json");

  // ---- the link gives the run to somebody else ----
  const file = await page.locator("#file").inputValue();
  await page.evaluate(() => Object.defineProperty(navigator, "clipboard", {value: {writeText: async (text) => { window.copied = text; }}}));
  await page.locator("#copy-link").click();
  await page.waitForFunction(() => document.querySelector("#happened").textContent.includes("clipboard"));
  const link = await page.evaluate(() => window.copied);
  const theirs = await open({}, link);
  expect(await theirs.locator("#text").inputValue() === file, `a link of ${link.length} characters holds the run`);
  const released = await open({}, address + readFileSync("tests/compat/b66ebc8.link", "utf8").trim());
  await released.waitForFunction(() => document.querySelector("#happened").textContent.includes("shared with you"));
  expect((await released.locator("#happened").textContent()).includes("the simulator has changed"),
         "a link of an earlier release runs, and says that the simulator has changed");

  // ---- ZooKeeper, a scene, a mistake, the keyboard ----
  const other = await open({viewport: {width: 1280, height: 900}});
  await other.locator("#coordination").selectOption("zookeeper");
  await other.waitForFunction(() => document.querySelector("#nodes").textContent.includes("ZooKeeper server 1"));
  expect((await active(other))?.startsWith("broker"), "with ZooKeeper a broker is the controller");
  await other.locator("#scenes button").nth(1).click();
  await other.waitForFunction(() => document.querySelector("#now").textContent.startsWith("7.0 s"), null, {timeout: 60000});
  expect(await other.locator("#told").isVisible(), "a guided scene plays to its first stop");
  await other.locator("#leave").click();
  await other.locator("#writing > summary").click();
  await other.locator("#text").fill('{"version": 1,\n "duratoin": "10s"}');
  await other.waitForFunction(() => document.querySelector("#problems").textContent.includes("Line 2"));
  expect((await other.locator("#problems").textContent()).includes("duration"), "a mistake is told with its line");
  const keys = await open();
  await keys.locator("#play").focus();
  await keys.keyboard.press("Enter");
  await keys.waitForFunction(() => parseFloat(document.querySelector("#now").textContent) > 0.5);
  await keys.keyboard.press("Enter");
  expect(await keys.locator("#play").textContent() === "Play", "the keyboard starts and stops it");

  // ---- KRaft beside ZooKeeper: one click strikes both ----
  const both = await open({viewport: {width: 1280, height: 900}});
  await both.locator("#coordination").selectOption("both");
  await both.waitForFunction(() => document.querySelectorAll("#runs h2").length === 2);
  await goTo(both, 3);
  const leaders = () => both.locator("#nodes .active b").allTextContents();
  const [controller, broker] = await leaders();
  expect(controller.startsWith("controller") && broker.startsWith("broker"), "each cluster has its active controller");
  await both.locator("#nodes .active").first().click();
  await both.waitForFunction(() => document.querySelectorAll("#nodes .active").length === 0);
  await goTo(both, 8);
  expect((await leaders()).join().startsWith("controller"), "KRaft has another one after 5 s, ZooKeeper has none");

  // ---- a cut between two groups ----
  const cut = await open({viewport: {width: 1280, height: 900}});
  await goTo(cut, 3);
  await cut.locator("[value=apart]").check();
  await cut.locator("#nodes .active").click();
  if (isFirefox) await cut.locator("#nodes button:last-child").click();
  else await cut.locator("#nodes button:last-child").dragTo(cut.locator("#apart"));
  expect(await cut.locator("#apart button").count() === 3, "two nodes are on the other side");
  await cut.locator("#apart .main").click();
  await cut.waitForFunction(() => /cannot reach|cut off|partition|apart/.test(document.querySelector("#happened").textContent));
  console.log(`     ${await cut.locator("#happened").textContent()}`);
  await goTo(cut, 9);
  expect(await cut.locator("#runs .story li").count() > 1, "the cut has an effect");

  // ---- every message ----
  await cut.locator("#every-event").click();
  await cut.locator(".finder input").fill("lost");
  await cut.locator(".finder input").press("Enter");
  expect((await cut.locator(".chain [aria-current]").textContent()).includes("lost"), "a message that the cut lost is found");

  // ---- many seeds: a distribution grows, and a dot is a run ----
  const crowd = await open({viewport: {width: 1280, height: 900}});
  await goTo(crowd, 3);
  await crowd.locator("#nodes button:not(.active)").first().click();
  await crowd.waitForFunction(() => document.querySelector("#happened").textContent.includes("is killed"));
  await crowd.locator("#crowd > summary").click();
  await crowd.locator("#so-many").selectOption("50");
  await crowd.locator("#run-many").click();
  await crowd.waitForFunction(() => parseInt(document.querySelector("#ran-many").textContent) > 2, null, {timeout: 60000});
  expect(parseInt(await crowd.locator("#ran-many").textContent()) < 50, "the distribution is seen while it grows");
  await crowd.waitForFunction(() => document.querySelector("#ran-many").textContent === "50 of 50", null, {timeout: 240000});
  const slowest = crowd.locator(".spread tbody tr").first().locator("button").last();
  const [told, seed] = (await slowest.textContent()).split(", seed ");
  await crowd.screenshot({path: join(folder, "crowd.png"), fullPage: true});
  await slowest.click();
  await crowd.waitForFunction((wanted) => document.querySelector("#happened").textContent.includes(`seed ${wanted},`), seed);
  expect(await crowd.locator("#luck").inputValue() === seed, `a click opens seed ${seed}, the slowest with ${told}`);
  expect((await crowd.locator("#runs .story").textContent()).includes("is killed"), "with what was done by hand");

  // ---- what fits where one writes ----
  const writer = await open({viewport: {width: 1280, height: 900}});
  await writer.locator("#writing > summary").click();
  await writer.locator("#text").fill('{"version": 1, "faults": [{"at": "5s", "pau');
  await writer.locator("#text").press("End");
  await writer.waitForFunction(() => document.querySelector("#fits").textContent === "pause");
  await writer.locator("#text").press("Control+ ");
  await writer.keyboard.press("Enter");
  expect((await writer.locator("#text").inputValue()).endsWith('"at": "5s", "pause": {}'), "the keyboard completes a key");
  await writer.waitForFunction(() => document.querySelector("#fits").textContent.includes("node"));

  // ---- looks ----
  for (const [width, height, colorScheme] of [[400, 800, "light"], [1280, 900, "dark"], [2500, 1400, "light"]]) {
    const seen = await open({viewport: {width, height}, colorScheme, ...isFirefox ? {} : {isMobile: width < 500, hasTouch: width < 500}});
    await goTo(seen, 12);
    await seen.locator("#nodes button").first().click();
    await goTo(seen, 25);
    await seen.screenshot({path: join(folder, `${width}.png`), fullPage: true});
    await inspect(seen, `${width} pixels, ${colorScheme}`);
  }

  // ---- how long it takes ----
  const fresh = await open();
  const times = await fresh.evaluate(() => ({paint: performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
                                             run: performance.getEntriesByName("first-run")[0]?.startTime}));
  console.log(`first paint after ${Math.round(times.paint)} ms, first run after ${Math.round(times.run)} ms`);
} catch (error) {
  expect(false, error.stack);
} finally {
  server.close();
  await end();
}
