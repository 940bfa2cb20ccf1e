// The playground in a real browser: what its controls do, what it says, and whether it fits the window.
// Screenshots go to the test's folder (driver.mjs).
import {join} from "node:path";
import {run} from "./driver.mjs";

const PAUSE = {version: 1, description: "Broker 1 pauses for 12 s.", duration: "40s",
               cluster: {topics: [{partitions: 12, replication: 3}]},
               workload: [{clients: {producers: 4, consumers: 4, acks: "all"}}],
               faults: [{at: "10s", pause: {node: "broker:1", for: "12s"}}]};

await run(async ({open, expect, inspect, kraftsim, isFirefox, folder}) => {
  const user = await open(), {page} = user;
  const shoot = (name, of = page, fullPage = false) => of.screenshot({path: join(folder, `${name}.png`), fullPage});
  const active = async () => (await user.names("[data-active]"))[0];
  const faults = () => user.at("#fault-list li > span").allTextContents();
  /// Checks that these parts are in the window, also where a panel could clip them.
  const inSight = async (what, selector, of = page) => {
    const hidden = await of.evaluate(async (all) => {
      await new Promise(requestAnimationFrame);
      const entries = await new Promise((resolve) => {
        const observer = new IntersectionObserver(resolve);
        for (const part of document.querySelectorAll(all)) observer.observe(part);
      });
      return entries.filter((entry) => entry.intersectionRatio < 0.99).map(({target}) => target.outerHTML.slice(0, 70));
    }, selector);
    expect(hidden.length === 0, [`${what} is in the window`, ...hidden].join("\n      "));
  };
  const fits = async (what, more = "") => {
    await page.evaluate(() => scrollTo(0, 0));
    await inSight(what, `#top, #playback, #fault-bar, [data-tile]${more}`);
  };

  // ---- the dashboard ----
  expect(await user.at("#scenario").inputValue() === "demo_like_for_like", "the fair comparison opens first");
  expect(await user.tile("verdict") === "ok: Healthy" && await user.tile("offline") === "ok: 0",
         "the cluster starts healthy");
  expect(await page.evaluate(() => [...repaint][0].lanes[0].layers[0].some((bar) => bar.isPlanned && bar.from === 10e9)),
         "the timeline has the fault that is still to come");
  await user.goTo(41);
  await user.inject("stall_disk", await active(), "30s");
  await user.goTo(50);
  expect(await user.tile("metadata_writes") === "bad: Stalled", "a stalled disk shows as stalled metadata writes");
  await user.select("#scenario", "demo");
  await user.goTo(14);
  await user.inject("pause", "broker 2", "30s");
  expect(/^bad: [1-9]/.test(await user.tile("offline")), "partitions are offline before the time moves");
  await user.inject("partition", "broker 4", "");
  await user.goTo(32);
  const states = await Promise.all(["controller 3", "broker 1", "broker 2", "broker 4"].map((name) => user.state(name)));
  expect(states.join() === "down,running,paused,isolated", `nodes show their states: ${states}`);
  await fits("the dashboard", ", .node, #apart, #runs .lanes");
  await shoot("laptop");
  await inspect(page, "1366 pixels");
  await page.setViewportSize({width: 1366, height: 768});
  await shoot("playground");  // docs/figures/playground.png
  await page.setViewportSize({width: 1366, height: 650});

  // ---- faults ----
  await user.click("#fault-list li:last-child [data-does=end]");
  expect(await user.state("broker 4") !== "isolated", "a click ends a partition that had no end");
  await user.click(user.node("controller 3"));
  expect((await user.at("#text").inputValue()).includes('"until": "32s"') &&
         (await user.text(user.node("controller 3"))).includes("starting"),
         "a click on a killed node ends the scenario's own crash");
  await user.inject("crash", "broker 1", "soon");
  expect(await user.at("#fault-error").isVisible() && await user.state("broker 1") === "running",
         "a wrong duration gets a message");
  await user.fill("#long", "2.5");
  await user.doubleClick(user.node("broker 1"));
  expect(await user.state("broker 1") === "down" && (await faults()).at(-1).includes("2.5s"),
         "a double click kills once");
  await user.goTo(40);
  await user.goTo(5);
  expect((await faults()).length === 4, "rewinding keeps the faults");
  await user.inject("pause", await active());
  await user.click("#every-event");
  expect(await user.at("#runs .run").count() === 2, "the previous timeline stays, also beside a trace");
  expect(await user.at(".node:enabled").count() === 0, "no fault can be injected at the end");

  // ---- both modes ----
  await user.select("#scenario", "demo");
  await user.select("#mode", "both");
  await user.goTo(2);
  await user.inject("crash", "controller 1");
  expect((await user.text("#happened")).includes("in KRaft mode only"), "a fault that hits one side says so");
  await user.click("#undo");
  await user.at("#deeds [value=apart]").check();
  await user.click("[data-active]");
  if (isFirefox) await user.click(user.node("broker 5"));
  else await user.at(user.node("broker 5")).first().dragTo(user.at("#apart"));
  await user.click("#apart .primary");
  expect(await user.at("[data-active][data-state=isolated]").count() === 2,
         "a partition hits the active controller of both");
  await user.goTo(8);
  await fits("both modes");
  await shoot("both");
  await user.select("#mode", "kraft");

  // ---- verdicts ----
  await user.select("#scenario", "mistake_two_controllers");
  await user.goTo(2);
  for (const name of ["controller 1", "controller 2"]) await user.inject("crash", name, "");
  await user.goTo(60);
  expect(await user.tile("verdict") === "warn: DEGRADED" &&
         (await user.text("#result")).includes("Final state: degraded"),
         "a run that ends without controllers is degraded");
  await shoot("result", page, true);
  await user.click("#clear");
  const limit = (quantile) => ({metric: "unavailable_partitions_longest", over: "sweep", [quantile]: {below: "1s"}});
  await user.write({...PAUSE, expect: [limit("p50")]});
  await user.goTo(40);
  expect(await user.tile("verdict") === "warn: Needs a sweep", "one run does not pass an expectation over all seeds");
  await user.sweep(4);
  expect(await user.text("#sweep-report .badge") === "FAIL", "its sweep fails");
  await shoot("sweep", page, true);
  for (const key of ["End", "Enter"]) await user.at("#sweep-report canvas").press(key);
  await user.settle();
  await inSight("the focus after a sweep's run was opened", ":focus");
  expect(await user.at("#sweep-stale").isHidden() && await user.text("#result") !== "", "a dot opens the end of its run");
  await user.goTo(5);
  await user.inject("crash", "broker 2");
  expect(await user.at("#sweep-stale").isVisible(), "the sweep is marked once the faults have changed");
  await user.setSeeds(5000);
  await user.at("#run-many").click();
  await user.at("#sweep-stale").waitFor({state: "hidden"});
  await user.at("#run-many").click();
  await page.waitForSelector("#sweep-report[aria-busy=false]");
  expect(await user.text("#sweep-report .badge") === "INCONCLUSIVE", "a stopped sweep reports its runs as incomplete");

  // ---- the work is kept ----
  await user.setSeed("7");
  const shared = await user.share(), text = await user.at("#text").inputValue();
  expect(JSON.parse(shared.download).faults.length === 2 &&
         kraftsim(shared.download, "replay").includes(shared.digests[0]),
         "another seed keeps the injected fault, and the download has it");
  await user.select("#scenes", "0");
  await user.reload();
  await user.click("#undo");
  expect(await user.at("#text").inputValue() === text, "the text survives a scene and a reload");
  await user.select("#scenario", "election_leader_killed");
  await user.setSeed("1");
  await user.write(shared.download);
  expect((await user.share()).digests[0] === shared.digests[0], "a pasted download runs with its seed");
  await user.click("#share summary");
  await user.write({...PAUSE, duration: "1000h"});
  await user.at("#time").fill("3000000");
  await user.click("#undo");
  expect(await user.at("#text").inputValue() === shared.download, "Undo interrupts a run that would take hours");

  // ---- bad input ----
  await user.setSeed("abc");
  expect(await user.at("#seed-error").isVisible() && (await user.share()).digests[0] === shared.digests[0],
         "a wrong seed gets a message, and changes nothing");
  expect(await user.follow(`${shared.link}.`) === "shared", "a link with a full stop opens");
  const cut = await open({}, shared.link.slice(shared.link.indexOf("#"), -30));
  await cut.page.waitForSelector("#notice[data-kind=damaged]");
  expect(await cut.tile("verdict") === "ok: Healthy", "a cut link gets a message, and leaves a working page");
  await cut.page.close();
  for (const [line, pattern] of [
    ['"duratoin": "10s"', /Line 2: Did you mean duration/], ['"engine": "kafka"', /Line 2: .*Kafka engine/],
    ['"expect": [{"metric": "controler_failover"}]', /Line 2: Did you mean controller_failover/]]) {
    await user.write(`{"version": 1, "description": "d", "duration": "9s",\n ${line}}`);
    expect(pattern.test(await user.text("#problems")) && await user.text("#lines") === "1\n2",
           `the editor reports ${line}`);
  }
  expect(await user.at("#dashboard[data-stale]").count() === 1 && await user.at("#save[href]").count() === 0,
         "the former run is marked, and cannot be downloaded");
  await shoot("editor", page, true);
  await user.at("#text").fill('{"version": 1, "faults": [{"at": "5s", "pau');
  await user.at("#text").press("End");
  await page.waitForFunction(() => document.querySelector("#fits").textContent === "pause");
  await user.at("#text").press("Control+ ");
  await page.keyboard.press("Enter");
  expect((await user.at("#text").inputValue()).endsWith('"at": "5s", "pause": {}'), "the keyboard completes a key");
  const markup = "<img src=x>";
  await user.write({version: 1, name: markup, description: markup, duration: "10s", cluster: {brokers: {racks: [markup]}},
                    faults: [{at: "1s", crash: {node: `rack:${markup}`}}]});
  await user.goTo(10);
  await user.sweep(1);
  expect((await user.text("#nodes")).includes(markup) && await user.at("img").count() === 0,
         "a scenario's text stays text");

  // ---- a scene, by keyboard, and its trace ----
  await user.select("#scenes", "0");
  await user.at("#next").press("Enter");
  await page.waitForSelector('#now[data-seconds="5.5"]');
  await user.goTo(9);
  expect((await user.text("#scene-step")).startsWith("Step 3") && (await user.text("#happened")).startsWith("6.9 s"),
         "the scene's step and the latest event follow the time");
  await fits("a scene", ", #scene, .node, #runs .lanes");
  await shoot("scene");
  await user.at("#deeds [value=pause]").press("ArrowLeft");
  await user.at(user.node("controller 1")).press("Enter");
  await user.settle();
  expect(await user.state("controller 1") === "down" && (await user.text("#told")).includes("changed"),
         "the keyboard injects a fault, and the scene says that the run has changed");
  await user.click("#restart-scene");
  await user.click("#leave");
  await user.click("#every-event");
  await user.at(".finder input").fill("Vote e1 pre");
  await user.at(".finder input").press("Enter");
  const chain = (await user.at(".chain ol").first().locator("li").allTextContents()).slice(-3);
  expect(/4\.92.*FetchResponse/.test(chain[0]) && chain[1].includes("crash controller:3"),
         `a vote request leads to the last Fetch and the crash:\n      ${chain.join("\n      ")}`);
  await fits("the causal chain", ", .chain [aria-current]");
  await shoot("trace");
  await page.close();

  // ---- other windows ----
  for (const [width, height, colorScheme] of [[390, 800, "light"], [1440, 900, "dark"], [2500, 1400, "light"]]) {
    const other = await open({viewport: {width, height}, colorScheme,
                              ...isFirefox || width > 500 ? {} : {isMobile: true, hasTouch: true}});
    await other.setSeed("x");
    await inSight(`${width} pixels: the seed's error`, "#seed-error", other.page);
    await other.setSeed("1");
    await other.goTo(12);
    await other.inject("pause", "broker 1", "never");
    await inSight(`${width} pixels: the fault's error`, "#fault-error", other.page);
    await other.inject("pause", "broker 1");
    await other.goTo(21.9);
    await other.sweep(2);
    expect(await other.at("#sweep-report .wide").first().evaluate((box) => box.scrollWidth <= box.clientWidth),
           `${width} pixels: the sweep's table is not cut`);
    await shoot(String(width), other.page, true);
    await inspect(other.page, `${width} pixels, ${colorScheme}`);
    await other.page.close();
  }
});
