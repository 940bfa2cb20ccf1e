// The notebook's panel in a browser, with a model that notes what buttons ask for instead of a notebook.
//   node tests/python/panel.mjs VALUES.json BROWSER PICTURE.png
import {readFileSync} from "node:fs";
import {start} from "../support/browser.mjs";

const [values, browserPath, picture] = process.argv.slice(2);
const {open, expect, inspect, end} = await start(browserPath);
try {
  const page = await open("about:blank", {viewport: {width: 900, height: 900}});
  await page.setContent("<!doctype html><html lang='en'><title>Notebook</title><main></main></html>");
  await page.addScriptTag({type: "module", content: `${readFileSync("python/kraftsim/panel.js", "utf8").replace("export default", "const panel =")}
    const values = ${readFileSync(values, "utf8").replaceAll("<", "\\u003c")}, listeners = [];
    window.model = {get: (name) => values[name], set: (name, value) => { values[name] = value; }, save_changes() {},
                    on: (event, act) => listeners.push(act), off() {}, changed: () => listeners.forEach((act) => act())};
    panel.render({model, el: document.querySelector("main")});`});
  const asked = () => page.evaluate(() => model.get("asked"));
  const run = page.frameLocator("iframe");
  await run.locator(".run canvas").first().waitFor();
  expect(await run.locator("section:has(.run) h2").textContent() === "KRaft", "the timeline is shown");
  await page.getByRole("button", {name: "1 s", exact: true}).click();
  const {do: what, to_s} = await asked();
  expect(what === "go" && to_s === 6, "a button asks to go on by a second");
  await page.getByLabel("Clicking a node").selectOption("pause");
  await page.getByRole("button", {name: /^controller 2/}).click();
  const deed = await asked();
  expect(deed.do === "pause" && deed.node === "controller 2" && deed.number === 2, "a click on a node asks to pause it");
  await page.evaluate(() => { model.get("told").said = "controller 2 stops running"; model.changed(); });
  expect(await page.locator("p[role=status]").textContent() === "controller 2 stops running", "what happened is said");
  await page.screenshot({path: picture});
  await inspect(page, "panel");
} catch (error) {
  expect(false, error.stack);
} finally {
  await end();
}
