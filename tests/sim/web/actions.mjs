// A property of the page under random sequences of its actions. The last argument is a range of seeds, such as 1-6.
// After each action: no script has failed, the download and the link reproduce the digests on the screen, a tile warns
// if the timeline has an open outage, and undoing restores the earlier work.
import {randomOf, run} from "./driver.mjs";

const ACTIONS = 30;
const SCENARIOS = ["election_leader_killed", "mistake_two_controllers", "partition_leader_outbound", "raft_paper_lan"];
const OWN = `{"version": 1, // with a comment
 "description": "Both modes.", "duration": "20s", "coordination": ["kraft", "zookeeper"],
 "cluster": {"topics": [{"partitions": 6, "replication": 3}]},
 "workload": [{"create_topics": {"every": "500ms", "partitions": 1, "replication": 3}}],
 "faults": [{"at": "9s", "pause": {"node": "broker:2", "for": "4s"}}, {"at": "3s", "crash": {"node": "broker:1"}}]}`;

/// Each is skipped if its control is absent or disabled. Those that need a run come first.
function actionsOf(user, {below, pick}, seen) {
  const any = async (selector) => {
    const count = await user.at(selector).count();
    if (count > 0) await user.click(`:nth-match(${selector}, ${1 + below(count)})`);
  };
  const option = async (selector) =>
    user.select(selector, pick(await user.at(`${selector} option`).evaluateAll((all) => all.map(({value}) => value))));
  const seek = async () => user.goTo(below(10 * Math.min(25, await user.at("#time").getAttribute("max"))) / 10);
  const inject = async () => {
    await user.at(`#deeds [value=${pick(["crash", "pause", "partition", "stall_disk"])}]`).check();
    await user.fill("#long", pick(["", "700ms", "4", "12s", "soon"]));
    await any(pick([".node:enabled", ".node[data-active]:enabled"]));
  };
  const withRun = {
    seek, seekAgain: seek, inject, injectAgain: inject,
    injectLater: () => seek().then(inject).then(() => user.click("#forward")),
    step: () => user.click(pick(["#back", "#forward", "#rewind"])),
    toEnd: async () => user.goTo(await user.at("#time").getAttribute("max")),
    async play() {
      await user.select("#speed", "20");
      await user.at("#play").click();
      await user.page.evaluate(() => document.querySelector("#play[data-playing=true]")?.click());
    },
    async split() {
      await user.at("#deeds [value=apart]").check();
      await any(".node:enabled");
      await any(".node:enabled");
      await any("#apart .primary");
    },
    async other() {
      await user.at("#custom").evaluate((details) => details.open = true);
      await option("#kind");
      await any("#inject:enabled");
    },
    end: () => any("#fault-list [data-does=end]"),
    remove: () => any("#fault-list [data-does=remove]"),
    trace: () => user.click("#every-event"),
    zoom: () => any("#timeline .tools button"),
    mode: () => option("#mode"),
    async sweep() {
      await user.sweep(2);
      if (await user.at("#sweep-report canvas").count() === 0) return;
      for (const key of ["End", "Enter"]) await user.at("#sweep-report canvas").press(key);
    },
  };
  const always = {
    seed: () => user.setSeed(pick(["2", "77", "18446744073709551615", "abc", "-1"])),
    scenario: () => user.select("#scenario", pick(SCENARIOS)),
    scene: () => user.select("#scenes", pick(["0", "2", "4"])),
    write: () => user.write(OWN.replace("20s", pick(["20s", "12s", "20 seconds"]))),
    paste: () => user.write(pick(seen).download),
    link: () => user.follow(pick(seen).link.slice(0, pick([undefined, undefined, -40]))),
    clear: () => any("#clear:enabled"),
    undo: () => any("#undo:enabled"),
    redo: () => any("#redo:enabled"),
    reload: () => user.reload(),
  };
  return {withRun, always};
}

/// What the controls show of the work. The export stands for its faults and its mode.
async function workOnScreen(user) {
  const isValid = await user.at("#run-problem").isHidden();
  return {text: await user.at("#text").inputValue(), isValid, ...isValid ? await user.share() : {}};
}

/// Runs in the page. It reads the lanes that were drawn last.
function hasUnannouncedOutage() {
  return [...document.querySelectorAll("#cluster-status .mode")].map((tiles, i) => {
    const picture = [...repaint].find((one) => document.querySelector("#runs").children[i].contains(one.canvas));
    const isOpen = picture.lanes.slice(picture.firstMissed).some(({layers}) => layers.flat().some(({open}) => open));
    return isOpen ? !tiles.querySelector("[data-tone=bad], [data-tone=warn]") : null;
  });
}

await run(async ({open, expect, kraftsim, rest: [range]}) => {
  const [first, last] = range.split("-").map(Number), recipient = await open();
  const totals = {actions: 0, changes: 0, outages: 0, results: 0};
  for (let seed = first; seed <= last; ++seed) {
    const user = await open(), random = randomOf(seed), seen = [], {withRun, always} = actionsOf(user, random, seen);
    await user.write(OWN);
    await user.select("#mode", random.pick(["kraft", "both"]));
    let before = await workOnScreen(user);
    seen.push(before);
    for (let step = 1; step <= ACTIONS; ++step, ++totals.actions) {
      const choices = before.isValid ? {...withRun, ...always} : always, name = random.pick(Object.keys(choices));
      const wrong = [], check = (holds, what) => holds || wrong.push(what);
      await choices[name]();
      await user.settle();
      const after = await workOnScreen(user), isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);
      if (after.isValid) {
        const outages = await user.page.evaluate(hasUnannouncedOutage), result = await user.text("#result");
        check(!outages.includes(true), "a tile warns of an open outage");
        check(result === "" || after.digests.every((digest) => result.includes(digest)),
            "the result has the shared digests");
        totals.outages += outages.includes(false);
        totals.results += result !== "";
      } else {
        check(await user.at("#save[href]").count() === 0, "there is no download without a run");
      }
      if (after.isValid && !isSame(before, after)) {
        check(kraftsim(after.download, "replay", "--format", "json").includes(`"digest": "${after.digests[0]}"`),
            "the download replays");
        check(await recipient.follow(after.link) === "shared", "the link has the digest that it saved");
        check(isSame((await recipient.share()).digests, after.digests), "the link has the digests on the screen");
        seen.push(after);
      }
      if (name === "reload") check(isSame(before, after), "a reload keeps the work");
      if (!isSame(before, after)) {
        const [back, forth] = name === "undo" ? ["#redo", "#undo"] : ["#undo", "#redo"];
        await user.click(back);
        check(isSame(await workOnScreen(user), before), "undoing restores the earlier work");
        await user.click(forth);
        check(isSame(await workOnScreen(user), after), "redoing restores the later work");
        ++totals.changes;
      }
      expect(wrong.length === 0, `seed ${seed}, action ${step}: ${name}${wrong.map((what) => `\n      not so: ${what}`).join("")}`);
      before = after;
    }
    await user.page.close();
  }
  expect(Object.values(totals).every((count) => count > 0), `the checks had cases: ${JSON.stringify(totals)}`);
});
