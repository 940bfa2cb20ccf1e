"use strict";
// The top of a comparison's report: a conclusion for each variant, then each difference with its confidence interval.
// The data has the keys that `kraftsim compare --format json` adds to those of a sweep.

const FINDINGS = {
  better: {tone: "ok", sign: "✓", text: "Better"},
  worse: {tone: "bad", sign: "✕", text: "Worse"},
  equivalent: {tone: "neutral", sign: "=", text: "Equivalent"},
  inconclusive: {tone: "warn", sign: "?", text: "Inconclusive"},
};

const hasBounds = (row) => row.baseline_lower_bounds + row.variant_lower_bounds > 0;
const signed = (value, unit) => (value > 0 ? "+" : "") + amount(value, unit);

const subjectOf = (metric, entry) => labelOf(metric) + (entry ? ` of clients:${entry}` : "");

function differenceOf(row) {
  if (row.baseline_lower_bounds && row.variant_lower_bounds) return "unknown: both are lower bounds";
  if (row.difference === null) return "too few samples";
  const bound = row.variant_lower_bounds ? "at least " : row.baseline_lower_bounds ? "at most " : "";
  return bound + signed(row.difference, row.metric.unit);
}

/// The tone and the sentence that sum up the findings of one variant.
function headlineOf(name, baseline, rows) {
  const so = (finding) => rows.filter((row) => row.finding === finding).length;
  const on = (finding) => `on ${so(finding)} of ${counted(rows.length, "metric")}`;
  if (rows.length === 0) return ["neutral", `${name} and ${baseline} have no metric that can be compared`];
  if (so("better") && so("worse")) {
    return ["warn", `${name} is better than ${baseline} ${on("better")} and worse on ${so("worse")}`];
  }
  if (so("better")) return ["ok", `${name} is better than ${baseline} ${on("better")}`];
  if (so("worse")) return ["bad", `${name} is worse than ${baseline} ${on("worse")}`];
  const isSame = rows.every((row) => row.low === 0 && row.high === 0 && !hasBounds(row));
  if (so("inconclusive")) {
    return ["warn", isSame ? `${name} matches ${baseline} in every run, but there are too few runs`
        : `The comparison of ${name} with ${baseline} is inconclusive ${on("inconclusive")}`];
  }
  return ["neutral", `${name} is equivalent to ${baseline} on the compared metrics`];
}

function conclusionOf(name, rows, {baseline, effect_size, limits}, runs) {
  const [tone, headline] = headlineOf(name, baseline === "baseline" ? "the baseline" : baseline, rows);
  const margin = `${count(100 * effect_size)}\u00a0%`;
  const item = (look, text, data) => element("li", {data}, badgeOf(look), element("span", {}, text));
  const items = Object.entries(FINDINGS).flatMap(([finding, look]) => {
    const found = rows.filter((row) => row.finding === finding);
    const list = found.map((row) => `${subjectOf(row.metric, row.entry)} (${differenceOf(row)})`).join(", ");
    return found.length ? [item(look, finding === "equivalent" ? `Within ${margin}: ${list}` : list, {finding})] : [];
  });
  for (const {limit, passed, entries} of limits.filter((one) => one.configuration === name)) {
    const verdict = passed === null ? "inconclusive" : passed ? "passed" : "failed";
    items.push(item(passed === false ? {...VERDICTS.failed, text: "Exceeded"} : VERDICTS[verdict],
        `Limit ${limit}` + entries.map((entry) => `, clients:${entry}`).join(""), {limit: verdict}));
  }
  const undecided = rows.filter((row) => row.finding === "inconclusive" && row.pairs > 0 && !hasBounds(row));
  const seeds = Math.max(0, ...undecided.map((row) => Math.ceil(row.pairs_needed * runs / row.pairs)));
  return element("section", {className: "conclusion card", data: {tone, variant: name}},
      element("h2", {}, headline), element("ul", {}, ...items),
      seeds > runs ? element("p", {className: "faint"},
          `Detecting a difference of ${margin} requires about ${count(seeds)} seeds.`) : null);
}

/// The difference on an axis from -reach to +reach. With lower bounds there is an arrow instead of an interval.
function intervalOf(row, reach) {
  if (row.difference === null) return "–";
  const place = (value) => 50 + 46 * value / (reach || 1);
  const at = place(row.difference);
  const [from, to] = row.variant_lower_bounds ? [at, 100]
      : row.baseline_lower_bounds ? [0, at] : [place(row.low), place(row.high)];
  const text = hasBounds(row) ? "no interval: lower bounds"
      : `${signed(row.low, row.metric.unit)} to ${signed(row.high, row.metric.unit)}`;
  const open = row.variant_lower_bounds ? "right" : row.baseline_lower_bounds ? "left" : undefined;
  return element("div", {}, element("div", {className: "interval", "aria-hidden": "true", data: {open}},
      element("span", {style: `left: ${Math.min(50, at)}%; width: ${Math.abs(at - 50)}%`}),
      element("i", {style: `left: ${from}%; width: ${to - from}%`})),
      element("small", {className: "faint"}, text));
}

function findingsOf(rows, {baseline, interim_analyses: analyses}) {
  const columns = ["Finding", "Baseline mean", "Variant mean", "Difference", "95 % confidence interval", "Wins"];
  const hasVariants = new Set(rows.map(({configuration: name}) => name)).size > 1;
  const body = rows.map((row) => {
    const {metric, configuration: name, finding, means} = row;
    const reach = Math.max(...rows.filter((other) => other.metric === metric)
        .flatMap(({low, difference, high}) => [low, difference, high].map((value) => Math.abs(value ?? 0))));
    const mean = (value, isOpen) => value === null ? "–" : (isOpen ? "at least " : "") + amount(value, metric.unit);
    const cells = [badgeOf(FINDINGS[finding]), mean(means[0], row.baseline_lower_bounds),
                   mean(means[1], row.variant_lower_bounds), differenceOf(row), intervalOf(row, reach),
                   row.win_rate === null ? "–" : `${Math.round(100 * row.win_rate)} %`];
    return element("tr", {data: {metric: metric.name, finding, tone: FINDINGS[finding].tone}},
        element("th", {scope: "row", title: `${metric.name}: ${metric.what}`}, subjectOf(metric, row.entry),
            hasVariants ? element("small", {className: "faint"}, name) : null),
        ...cells.map((cell, i) => element("td", {data: {label: columns[i]}}, cell)));
  });
  const method = [
    "Differences are variant minus baseline, paired by seed. Bars show the mean difference from zero and whiskers",
    "its confidence interval; each metric has its own scale.",
    "Wins is the fraction of seeds in which the variant did better; ties count half.",
    rows.some(({metric}) => metric.per === "failover") ? "Only failovers caused by a fault are compared." : "",
    rows.length > 1 ? "Findings are corrected for multiple comparisons (Holm, 5 % family-wise error rate)." : "",
    analyses.length > 1 ? `The intervals account for ${analyses.length} interim analyses (Lan and DeMets).` : "",
  ];
  const head = element("tr", {}, ...["Metric", ...columns].map((name) => element("th", {scope: "col"}, name)));
  return element("section", {className: "card", id: "comparison"},
      element("h2", {className: "card-title"},
          "Differences from the baseline" + (baseline === "baseline" ? "" : ` (${baseline})`)),
      element("table", {className: "findings"}, element("thead", {}, head), element("tbody", {}, ...body)),
      element("p", {className: "method faint"}, keepUnits(method.join(" "))));
}

const MISSING = {other_mode: "not in this mode", not_recorded: "not recorded", no_samples: "no samples"};

/// The p50 and p99 of every metric in every configuration, including stages and metrics that were not compared.
function quantilesOf({quantiles, outcomes}, metrics) {
  const cell = (row, quantile, {unit}) => {
    if (row.missing) return MISSING[row.missing];
    const bound = row[`${quantile}_at_least`];
    if (bound !== null) return `at least ${amount(bound, unit)}`;
    return row[quantile] === null ? "–" : amount(row[quantile], unit);
  };
  const rows = quantiles.filter((_, i) => i % outcomes.length === 0).map(({metric: name, entry}) => {
    const metric = metrics.find((one) => one.name === name);
    return [subjectOf(metric, entry), ...quantiles.filter((row) => row.metric === name && row.entry === entry)
        .flatMap((row) => [cell(row, "p50", metric), cell(row, "p99", metric)])];
  });
  return element("section", {className: "card", id: "quantiles"},
      element("h2", {className: "card-title"}, "Quantiles over all runs"),
      tableOf(outcomes.flatMap(({configuration: name}) => [`${name} p50`, `${name} p99`]), rows));
}

/// Trade-offs and other differences between the configurations that the findings do not show.
function contextOf({baseline, notes, trade_offs, outcomes, other_differences}) {
  const variants = [...new Set(other_differences.map(({configuration: name}) => name))];
  return [
    ...notes.map((text) => noteOf("neutral", "Note", text)),
    ...trade_offs.map((text) => noteOf("warn", "Trade-off", text)),
    ...outcomes.filter(({none, unfinished}) => none + unfinished > 0)
        .map(({configuration: name, failovers, none, unfinished}) => noteOf("neutral", name,
            `failover in ${failovers + unfinished} of ${failovers + none + unfinished} runs` +
            (unfinished ? `; ${unfinished} had not completed, so failover times are lower bounds.` : "."))),
    ...variants.map((name) => noteOf("neutral", `Other differences, ${name} vs ${baseline}`,
        other_differences.filter((one) => one.configuration === name)
            .map(({description, baseline: there, variant: here}) => `${description}: ${here} vs ${there}`)
            .join("; ") + ".")),
  ];
}

/// `notes`: elements with the caveats of the runs, which belong next to the conclusion.
function comparisonOf({comparison, means, metrics, sides}, notes) {
  const rows = comparison.findings.map((row, i) =>
      ({...row, metric: metrics.find(({name}) => name === row.metric), means: means[i]}));
  const conclusions = comparison.outcomes.slice(1).map(({configuration: name}) =>
      conclusionOf(name, rows.filter((row) => row.configuration === name), comparison, sides[0].seeds.length));
  return [element("div", {className: "conclusions"}, ...conclusions),
          ...caveatsOf([...notes, ...contextOf(comparison)]),
          ...rows.length ? [findingsOf(rows, comparison)] : [],
          ...comparison.quantiles.length ? [quantilesOf(comparison, metrics)] : []];
}
