// Runs the sweep of the work in a simulator of its own, and shows its report while it grows.
// A report of an earlier work stays, and is marked as such.
import {at, fragmentOf, keepFocus, on} from "./dom.mjs";
import {Abandoned, Simulator} from "./simulator.mjs";
import {areEqual} from "./work.mjs";

const REPORT_EVERY_MS = 1000;

/// `open(work)` shows the end of a run.
export function addSweep(history, open) {
  const simulator = new Simulator(), place = at("sweep-report");
  let swept = null;    // the work of the report
  let running = null;  // {work, isStopped}
  let metric = null;   // that the user has chosen
  const isCurrent = (work) => areEqual({...work, seed: ""}, {...history.work, seed: ""});

  function showState() {
    const isStale = swept !== null && !isCurrent(swept);
    at("sweep-stale").hidden = !isStale;
    place.toggleAttribute("data-stale", isStale);
    at("run-many").textContent = running ? "Stop" : "Run sweep";
    place.ariaBusy = running !== null;
  }

  function showReport(work, {html, charts}) {
    const restoreFocus = keepFocus(place), root = fragmentOf(html);
    if (charts[0].metrics.some(({name}) => name === metric)) charts[0].shown = metric;
    place.replaceChildren(root);
    for (const chart of repaint) if (!chart.canvas.isConnected) repaint.delete(chart);
    enhance(root, charts, {pick: (side, seed) => open({...work, seed})});
    restoreFocus();
    swept = work;
    showState();
  }

  async function run(seeds) {
    const mine = running = {work: history.work, isStopped: false};
    showState();
    at("ran-many").textContent = `0 of ${seeds} seeds`;
    try {
      for (let done = 1, reportAt = 0; ; ++done) {
        const request = {do: "sweep", work: mine.work, seeds, done};
        await simulator.ask(request);
        const isLast = done === seeds || mine.isStopped, began = performance.now();
        at("ran-many").textContent = `${done} of ${seeds} seeds`;
        if (!isLast && (began < reportAt || document.activeElement.matches(".spread select"))) continue;
        showReport(mine.work, await simulator.ask({...request, report: true}));
        if (isLast) break;
        reportAt = performance.now() + Math.max(REPORT_EVERY_MS, 5 * (performance.now() - began));
      }
    } catch (error) {
      at("ran-many").textContent = error instanceof Abandoned ? "Stopped."
          : error.problems?.length ? "The scenario has errors." : error.message;
    }
    running = null;
    showState();
  }

  on("sweep-form", "submit", (event) => {
    event.preventDefault();
    if (!running) return run(at("so-many").valueAsNumber);
    if (running.isStopped) simulator.abandon();  // a second click does not wait for the present seed
    else running.isStopped = true;
  });
  place.addEventListener("change", ({target}) => metric = target.value);
  history.addEventListener("change", () => {
    if (running && !isCurrent(running.work)) simulator.abandon();
    showState();
  });
}
