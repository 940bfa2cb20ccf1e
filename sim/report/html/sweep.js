"use strict";
// The report of many runs (a sweep or a comparison): totals, the distribution of a metric, and the embedded runs.

function totalsOf({sides, passes_with_loss: losses = ""}) {
  const sum = (of) => sides.reduce((total, side) => total + of(side), 0);
  const runs = sum(({seeds}) => seeds.length), failed = sum(({broken}) => Object.keys(broken).length);
  return element("dl", {className: "stats totals"},
      statOf("Runs passed", `${count(runs - failed)} of ${count(runs)}`, losses,
          {total: "passed", tone: losses ? "warn" : failed ? undefined : "ok"}),
      statOf("Failed or inconclusive", count(failed), "", {total: "failed", tone: failed ? "bad" : undefined}),
      statOf("Configurations", count(sides.length), "", {total: "configurations"}),
      statOf("Seeds per configuration", count(Math.max(...sides.map(({seeds}) => seeds.length))), "",
          {total: "seeds"}));
}

function failuresOf(sides) {
  return sides.flatMap(({label, seeds, broken}) => {
    const failed = seeds.filter((seed) => seed in broken);
    if (failed.length === 0) return [];
    return [noteOf("bad", label, `${count(failed.length)} of ${counted(seeds.length, "run")} did not pass. ` +
        `Seed ${failed[0]}: ${broken[failed[0]]}`, {failures: failed.length})];
  });
}

/// `many`: {metrics, sides, examples, notes, preferred}, and for a comparison {comparison, means}.
/// Examples are complete runs.
function tellMany(about, many) {
  const {metrics, sides, examples, comparison} = many;
  const status = element("p", {role: "status"});
  const commandOf = ({see, command}, seed) =>
      element("code", {}, see?.replace("{seed}", seed) ?? `${command} --seed ${seed} --html seed_${seed}.html`);
  const buttons = examples.map((one) => {
    const button = element("button", {type: "button"}, `${one.side}, seed ${one.seed}: ${one.why}`);
    button.addEventListener("click", () => open(one));
    return button;
  });
  const open = (example) => {
    const {side, seed, why, duration_ns, details, result} = example;
    for (const run of result.runs) run.title = `${side}, seed ${seed}: ${why}`;
    tell({about: {...about, duration_ns, details, metrics}, result});
    buttons.forEach((button, i) => button.setAttribute("aria-pressed", examples[i] === example));
    status.replaceChildren(`Showing ${side}, seed ${seed}. For a report of this run alone: `,
        commandOf(sides.find(({label}) => label === side), seed));
  };
  const spread = new Spread((side, seed) => {
    const embedded = examples.find((one) => one.side === side.label && one.seed === seed);
    if (embedded) open(embedded);
    else status.replaceChildren(`Seed ${seed} is not embedded in this report. To view it: `, commandOf(side, seed));
  });
  const parameters = sides[0].point.length;
  spread.fallback = many.varying;
  if (parameters === 2) spread.overviewOf = (rows) => heatMapsOf(rows, spread.text.bind(spread), spread.pick);
  spread.preferred = many.preferred;

  const notes = [...failuresOf(sides), ...many.notes.map((note) => noteOf("warn", "", note))];
  const list = element("div", {className: "finder examples"}, ...buttons);
  document.getElementById("kind").textContent = comparison ? "Comparison report" : "Sweep report";
  document.getElementById("spread").append(
      ...comparison ? [...comparisonOf(many, notes), totalsOf(many)] : [totalsOf(many), ...caveatsOf(notes)],
      element("section", {className: "card"}, element("h2", {className: "card-title"}, "Distribution over seeds"),
          spread.element, element("p", {className: "method faint"},
              "Each dot is one run, or the mean of its samples. Red squares are runs that did not pass. The line " +
              "marks the median and the band its 95\u00a0% confidence interval (CI).")),
      element("section", {className: "card"}, element("h2", {className: "card-title"}, "Embedded runs"),
          parameters === 2 ? element("details", {}, element("summary", {}, counted(buttons.length, "run")), list) : list,
          status));
  if (examples.length) open(examples[0]);
  spread.tell(metrics, sides);
}
