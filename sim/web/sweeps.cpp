// The search is the one of the command and of Python, without their driver, which needs files and threads.
// A user opens a run in the playground itself, so the report embeds none.
#include "sim/web/sweeps.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/report/document/render.hpp"
#include "sim/report/search/sweep_report.hpp"
#include "sim/report/sweep/page.hpp"

namespace kraftsim::web {

void Sweeps::run(Work work, std::uint64_t seeds, std::uint64_t done) {
  if (seeds == 0) throw std::invalid_argument("expected at least one seed, got 0");
  work.seed = 1;
  if (!search_ || work != work_ || search_->seed_count() != seeds) {
    const Reading reading(work);
    report::Plan plan;
    plan.source = {.path = kPath, .text = work.scenario_text(), .settings = {}};
    if (reading.modes != reading.scenario->coordination) plan.coordination = reading.modes.front();
    plan.shuffle_ties = reading.scenario->replay.shuffle_ties;
    plan.seeds = {.first = 1, .last = seeds};
    std::vector<report::Point> points = points_of(plan);
    const std::string command = "kraftsim sweep " + std::string(kPath) + " --seeds " + line(plan.seeds) +
                                (plan.coordination ? " --coordination " + line(*plan.coordination) : "") +
                                (plan.shuffle_ties ? " --shuffle-ties" : "");
    search_ =
        std::make_unique<search::SweepSearch>(std::move(plan), std::move(points), search::SweepSettings(), command);
    work_ = std::move(work);
  }
  search_->run(search_->missing({{.point = 0, .first = 0, .end = std::min(done, seeds)}}), {});
}

Document Sweeps::report() const {
  const bool is_complete = search_->missing(search_->planned()).empty();
  const search::SweepReport report(
      *search_,
      {.seeds = {}, .rule = {.ending = is_complete ? scenario::Ending::kComplete : scenario::Ending::kInterrupted}});
  report::doc::Page page = report.result().page();
  std::erase_if(page.sections, [](const report::doc::Section& section) { return !section.anchor.empty(); });
  return {{"html", as_html(page)},
          {"charts", Document::array({report::distribution_data({&report.facts(), &report.summaries()})})}};
}

}  // namespace kraftsim::web
