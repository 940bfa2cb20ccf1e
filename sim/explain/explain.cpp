// First the run itself: what happened, and which faults and settings may have had a part in it. Then the others: one
// piece of work for each luck and each set of settings, in which the runs without each fault fork off.
#include "sim/explain/explain.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <set>
#include <span>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "sim/explain/explain_candidates.hpp"
#include "sim/explain/explain_effect.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/suggest.hpp"
#include "sim/support/threads.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {
namespace {

using measure::about;
using measure::Entry;

constexpr Duration kAfter = std::chrono::seconds(8);    // and half its length: so much longer it may last elsewhere
constexpr std::uint64_t kFewest = 4;                    // runs, to conclude anything from

std::int64_t median(std::vector<std::int64_t> values) {
  if (values.empty()) return 0;
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>((values.size() - 1) / 2);
  std::ranges::nth_element(values, middle);
  return *middle;
}

// ---- other lucks ----

/// What one luck gave; none: the run did not end.
using Sizes = std::vector<std::optional<std::int64_t>>;

bool split(const RunResult& run, const Effect& effect) {
  return std::ranges::any_of(run.measures.failovers, [&](const measure::Failover& failover) {
    if (failover.elections < 2) return false;
    if (!effect.entry) return true;
    const Time from = effect.entry->at - kShift;
    return failover.fault_at >= from && failover.fault_at <= effect.entry->at + effect.entry->duration.value_or(kShift);
  });
}

struct Experiment {
  Sizes as_it_was;
  std::vector<bool> splits;
  std::vector<Sizes> changed;  // by what was tried
};

class Explainer {
 public:
  Explainer(const Document& document, const std::string& path, const ExplainOptions& options)
      : document_(document), path_(path), options_(options), scenario_(read_text(text_of(document), path)) {}

  Explanation explain(const Question& question) {
    result_.coordination = scenario_.coordination.front();
    result_.seed = options_.seed;
    RunOptions run_options;
    run_options.shuffle_ties = options_.shuffle_ties;
    run_options.keep_going = [this](std::uint64_t, Time) { return keep_going(); };
    result_.run = run(scenario_, result_.coordination, options_.seed, run_options);
    if (result_.interrupted) return std::move(result_);
    result_.faults = faults_of(result_.run);
    result_.effect = choose_effect(result_.run, question);
    if (!result_.effect) return std::move(result_);
    whenever_ =
        std::ranges::none_of(result_.faults, [&](const Settled& fault) { return may_cause(fault, *result_.effect); });
    shorten();
    choose_seeds();
    std::optional<RunResult> traced = look_closer();
    result_.tried = faults_to_try(result_.faults, *result_.effect, result_.coordination);
    faults_tried_ = result_.tried.size();
    for (Tried& setting : settings_to_try(document_, scenario_.spec(result_.coordination))) {
      result_.tried.push_back(std::move(setting));
    }
    const std::size_t release = result_.tried.size();
    if (auto setting = release_to_try(document_, result_.coordination)) result_.tried.push_back(*std::move(setting));
    const bool has_release = result_.tried.size() > release;
    for (Tried& setting : surroundings_to_try(document_, scenario_.spec(result_.coordination))) {
      result_.tried.push_back(std::move(setting));
    }
    try_all();
    judge_luck();
    for (std::size_t i = 0; i < result_.tried.size(); ++i) judge(result_.tried[i], outcome_.changed[i]);
    if (has_release && matters(result_.tried[release])) name_tickets(result_.tried[release]);
    const auto is_needed = [](const Tried& tried) { return tried.verdict == Tried::Verdict::kNeeded; };
    if (faults_tried_ > 1 && std::ranges::none_of(result_.tried, is_needed)) find_what_is_enough();
    const auto verdict = [](const Tried& tried) { return tried.verdict; };
    std::ranges::stable_sort(result_.tried, [&](const Tried& a, const Tried& b) {
      return std::pair(verdict(a), -a.cost) < std::pair(verdict(b), -b.cost);
    });
    try_defaults();
    answer();
    if (traced && result_.effect->entry) tell(*std::move(traced));
    return std::move(result_);
  }

 private:
  bool keep_going() {
    if (!result_.interrupted && options_.keep_going && !options_.keep_going()) result_.interrupted = true;
    return !result_.interrupted;
  }

  /// What comes long after the effect need not be run.
  void shorten() {
    if (result_.effect->what != Effect::What::kEntry) return;  // these see the whole run
    if (result_.faults.empty() || result_.effect->follows_rebalance) return;  // it may come much later
    const Entry& entry = *result_.effect->entry;
    const Time until = entry.at + entry.duration.value_or(Duration{}) * 3 / 2 + kAfter;
    duration_ = std::min(scenario_.duration, until.time_since_epoch());
    std::erase_if(result_.faults, [&](const Settled& fault) { return fault.fault.at >= Time(duration_); });
  }

  /// A controller with settings of its own matters most while it is active, so the reruns let it be active too.
  void choose_seeds() {
    constexpr std::uint64_t kMostAttempts = 20;  // per rerun
    result_.leading = distinguished_controller(document_, result_.run, *result_.effect);
    const Scenario scenario = calm(scenario_);
    std::uint64_t seed = options_.seed;
    for (std::uint64_t attempt = 0; result_.seeds.size() < options_.lucks; ++attempt) {
      ++seed;
      if (attempt == kMostAttempts * options_.lucks || !keep_going()) result_.leading.reset();
      if (result_.leading && first_controller(scenario, result_.coordination, seed, again()) != result_.leading)
        continue;
      result_.seeds.push_back(seed);
    }
  }

  [[nodiscard]] Scenario calm(const Scenario& scenario) const {
    Scenario calm = without_faults(scenario);
    calm.duration = std::min(scenario.duration, duration_);
    return calm;
  }

  [[nodiscard]] Scenario calm_with(const Tried& setting) const {
    return calm(read_text(text_of(with(document_, setting)), path_));
  }

  /// The run once more, for its trace and for who held which role when a fault struck.
  std::optional<RunResult> look_closer() {
    constexpr Duration kBefore = std::chrono::seconds(30);
    const auto& entry = result_.effect->entry;
    const Time from = entry ? std::max(Time{}, entry->at - kBefore) : Time(scenario_.duration);
    const Time until = entry ? entry->at + entry->duration.value_or(Duration{}) + Duration(2) : from;
    const bool may_come_later = result_.effect->what == Effect::What::kPromise;  // once the faults are over
    AgainOptions options = again();
    options.keep_going = [this] { return keep_going(); };
    return look_again(scenario_, result_.coordination, options_.seed, result_.faults, from,
                      may_come_later ? until : std::min(until, Time(scenario_.duration)), options);
  }
  [[nodiscard]] AgainOptions again() const { return {.shuffle_ties = options_.shuffle_ties}; }

  void try_all() {
    const std::size_t settings = result_.tried.size() - faults_tried_;
    std::vector<Scenario> scenarios{calm(scenario_)};
    for (std::size_t i = 0; i < settings; ++i) scenarios.push_back(calm_with(result_.tried[faults_tried_ + i]));
    std::vector<std::set<std::size_t>> left_out;
    for (std::size_t i = 0; i < faults_tried_; ++i) {
      left_out.emplace_back(result_.tried[i].faults.begin(), result_.tried[i].faults.end());
    }
    outcome_.as_it_was.resize(options_.lucks);
    outcome_.splits.resize(options_.lucks);
    outcome_.changed.assign(result_.tried.size(), Sizes(options_.lucks));

    const std::uint64_t total = options_.lucks * (1 + faults_tried_ + settings);
    std::uint64_t done = 0;
    Mutex mutex;
    Workers workers(options_.lucks * scenarios.size(), options_.keep_going);
    workers.work(options_.jobs, [&](std::uint64_t number) {
      const std::size_t which = number / options_.lucks;
      const std::size_t luck = number % options_.lucks;
      AgainOptions options = again();
      options.keep_going = [&] { return workers.keep_going(); };
      static_cast<void>(run_again(
          scenarios[which], result_.coordination, result_.seeds[luck], result_.faults,
          which == 0 ? left_out : std::vector<std::set<std::size_t>>(), options,
          [&](std::size_t lacks, const RunResult& run, const Parts& parts) {
            const auto size_of = which > 0 ? size_with_setting : size_in;
            const std::int64_t size = size_of(run, *result_.effect, parts, whenever_);
            const std::lock_guard lock(mutex);
            if (options_.on_progress) options_.on_progress(++done, total);
            if (which > 0) {
              outcome_.changed[faults_tried_ + which - 1][luck] = size;
            } else if (lacks < faults_tried_) {
              outcome_.changed[lacks][luck] = size;
            } else {
              outcome_.as_it_was[luck] = size;
              outcome_.splits[luck] = split(run, *result_.effect);
            }
          }));
    });
    result_.interrupted = result_.interrupted || workers.interrupted();
  }

  void try_setting(Tried& setting) {
    const Scenario scenario = calm_with(setting);
    Sizes sizes(options_.lucks);
    Workers workers(options_.lucks, options_.keep_going);
    workers.work(options_.jobs, [&](std::uint64_t luck) {
      AgainOptions options = again();
      options.keep_going = [&] { return workers.keep_going(); };
      const auto note = [&](std::size_t, const RunResult& run, const Parts& parts) {
        sizes[luck] = size_with_setting(run, *result_.effect, parts, whenever_);  // each luck has a place of its own
      };
      static_cast<void>(run_again(scenario, result_.coordination, result_.seeds[luck], result_.faults, {},
                                  options, note));
    });
    result_.interrupted = result_.interrupted || workers.interrupted();
    judge(setting, sizes);
  }

  /// Confirms that the timeouts behind the effect decide its size.
  void try_defaults() {
    for (Tried& setting :
         defaults_to_try(document_, scenario_.spec(result_.coordination), result_.run, *result_.effect)) {
      try {
        try_setting(setting);
      } catch (const ScenarioError&) {
        continue;  // the other value contradicts another setting
      }
      result_.defaults.push_back(std::move(setting));
    }
  }

  /// Says which of the tickets that the release lacks make a difference by themselves.
  void name_tickets(Tried& release) {
    std::vector<std::string> names;
    for (Tried& ticket : tickets_to_try(document_, result_.coordination)) {
      try_setting(ticket);
      if (matters(ticket)) names.push_back(ticket.text);
    }
    if (names.empty()) return;
    release.text += fmt::format(", without {}", fmt::join(names, " and "));
    release.changed += fmt::format(", which has {}", fmt::join(names, " and "));
  }

  struct Count {
    std::uint64_t runs = 0;
    std::vector<std::uint64_t> still;  // had the effect, by what was left out
  };
  /// How many lucks have the effect without each of these sets of faults.
  Count count_without(const std::vector<std::set<std::size_t>>& left_out) {
    Count count{.still = std::vector<std::uint64_t>(left_out.size())};
    const Scenario scenario = calm(scenario_);
    Mutex mutex;
    Workers workers(options_.lucks, options_.keep_going);
    workers.work(options_.jobs, [&](std::uint64_t luck) {
      AgainOptions options = again();
      options.keep_going = [&] { return workers.keep_going(); };
      std::vector<bool> there(left_out.size());
      const auto note = [&](std::size_t lacks, const RunResult& run, const Parts& parts) {
        if (lacks < there.size()) there[lacks] = is_there(size_in(run, *result_.effect, parts, whenever_));
      };
      const std::uint64_t seed = result_.seeds[luck];
      if (!run_again(scenario, result_.coordination, seed, result_.faults, left_out, options, note)) return;
      const std::lock_guard lock(mutex);
      ++count.runs;
      for (std::size_t i = 0; i < there.size(); ++i) count.still[i] += there[i] ? 1 : 0;
    });
    result_.interrupted = result_.interrupted || workers.interrupted();
    return count;
  }

  /// Where no fault is needed, several may have had the same effect: each alone, or some of them together.
  void find_what_is_enough() {
    const auto faults = std::span(result_.tried).first(faults_tried_);
    std::vector<std::set<std::size_t>> left_out(faults_tried_ + 1);  // the last one lacks them all
    for (std::size_t i = 0; i < left_out.size(); ++i) {
      for (std::size_t other = 0; other < faults_tried_; ++other) {
        if (other != i) left_out[i].insert(faults[other].faults.begin(), faults[other].faults.end());
      }
    }
    const auto most = [](std::uint64_t still, std::uint64_t runs) { return 4 * still >= 3 * runs; };
    const Count alone = count_without(left_out);
    if (alone.runs < kFewest || 4 * alone.still.back() > alone.runs) return;
    bool found = false;
    for (std::size_t i = 0; i < faults_tried_; ++i) {
      if (!most(alone.still[i], alone.runs)) continue;
      found = true;
      faults[i].verdict = Tried::Verdict::kEnough;
      faults[i].enough_runs = alone.runs;
      faults[i].enough_still = alone.still[i];
    }
    if (found) return;
    // One after the other is left out for good if most lucks have the effect without it. The rest is what it takes.
    std::set<std::size_t> gone;
    std::vector<Tried*> rest;
    Count with_rest{.runs = result_.luck.runs, .still = {result_.luck.still}};
    for (Tried& fault : faults) {
      std::set<std::size_t> fewer = gone;
      fewer.insert(fault.faults.begin(), fault.faults.end());
      const Count count = count_without({fewer});
      if (count.runs < kFewest) return;
      if (most(count.still.front(), count.runs)) {
        gone = std::move(fewer);
        with_rest = count;
      } else {
        rest.push_back(&fault);
      }
    }
    for (Tried* fault : rest) {
      fault->verdict = Tried::Verdict::kTogether;
      fault->enough_runs = with_rest.runs;
      fault->enough_still = with_rest.still.front();
    }
  }

  // ---- what follows from it ----

  [[nodiscard]] static bool matters(const Tried& tried) { return tried.verdict <= Tried::Verdict::kAdds; }

  /// At least half of what is usual; where most lucks have none of it, of what this run had.
  [[nodiscard]] bool is_there(std::int64_t size) const {
    const std::int64_t usual = result_.luck.usual > 0 ? std::min(result_.luck.usual, result_.effect->size)
                                                      : result_.effect->size;
    return size > 0 && 2 * size >= usual;
  }

  void judge_luck() {
    Luck& luck = result_.luck;
    std::vector<std::int64_t> sizes;
    std::vector<std::int64_t> unsplit;
    for (std::size_t i = 0; i < outcome_.as_it_was.size(); ++i) {
      if (!outcome_.as_it_was[i]) continue;
      sizes.push_back(*outcome_.as_it_was[i]);
      if (outcome_.splits[i]) {
        ++luck.splits;
      } else {
        unsplit.push_back(sizes.back());
      }
    }
    luck.runs = sizes.size();
    luck.usual = median(sizes);
    luck.unsplit = median(unsplit);
    luck.split_vote = split(result_.run, *result_.effect);
    const std::int64_t size = result_.effect->size;
    for (const std::int64_t each : sizes) {
      luck.most = std::max(luck.most, each);
      if (is_there(each)) ++luck.still;
      if (each >= size - size / 10) ++luck.as_much;
    }
    if (luck.runs < kFewest) return;
    const bool is_rare = 5 * luck.as_much <= luck.runs;
    std::int64_t more = is_rare ? size - luck.usual : 0;
    if (luck.split_vote && !unsplit.empty()) more = size - luck.unsplit;
    if (5 * more >= size) luck.cost = more;
  }

  void judge(Tried& tried, const Sizes& sizes) const {
    std::vector<std::int64_t> left;
    std::vector<std::int64_t> costs;
    std::uint64_t before = 0;
    std::uint64_t more = 0;
    std::uint64_t less = 0;
    for (std::size_t i = 0; i < sizes.size(); ++i) {
      if (!sizes[i] || !outcome_.as_it_was[i]) continue;
      left.push_back(*sizes[i]);
      costs.push_back(*outcome_.as_it_was[i] - *sizes[i]);
      if (is_there(*sizes[i])) ++tried.still;
      if (is_there(*outcome_.as_it_was[i])) ++before;
      if (costs.back() > 0) ++more;
      if (costs.back() < 0) ++less;
    }
    tried.runs = left.size();
    tried.usual = median(left);
    tried.cost = median(costs);
    if (tried.runs < kFewest || before < kFewest) {
      tried.verdict = Tried::Verdict::kUnknown;
    } else if (4 * tried.still <= before) {
      tried.verdict = Tried::Verdict::kNeeded;
    } else if (4 * more >= 3 * tried.runs && 10 * tried.cost >= result_.luck.usual) {
      tried.verdict = Tried::Verdict::kAdds;
    } else if (4 * less >= 3 * tried.runs && -10 * tried.cost >= result_.luck.usual) {
      tried.verdict = Tried::Verdict::kReduces;
    } else {
      tried.verdict = Tried::Verdict::kIrrelevant;
    }
  }

  [[nodiscard]] std::string amount(std::int64_t size) const {
    return result_.effect->is_time ? about(Duration(size)) : measure::grouped(size);
  }

  void answer() {
    std::string text;
    const auto add = [&](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };
    std::vector<std::string> together;
    for (const Tried& tried : result_.tried) {
      const std::string what = tried.text.substr(0, tried.text.find(';'));
      if (tried.verdict == Tried::Verdict::kNeeded) add(what);
      if (tried.verdict == Tried::Verdict::kEnough) add(what + " (enough alone, as others were)");
      if (tried.verdict == Tried::Verdict::kTogether) together.push_back(what);
      if (tried.verdict == Tried::Verdict::kAdds) add(fmt::format("{} (adds {})", what, amount(tried.cost)));
    }
    if (!together.empty()) add(fmt::format("{} (together; one alone would not do)", fmt::join(together, ", and ")));
    for (const Tried& setting : result_.defaults) {
      if (!matters(setting)) continue;
      const bool gone = setting.usual == 0 || !result_.effect->is_time;
      add(fmt::format("{} ({} with {})", setting.text, gone ? "gone" : amount(setting.cost) + " less",
                      setting.value.dump()));
    }
    const Luck& luck = result_.luck;
    std::vector<std::string> untested;
    for (const Tried& tried : result_.tried) {
      if (tried.verdict == Tried::Verdict::kUnknown) untested.push_back(tried.text.substr(0, tried.text.find(';')));
    }
    const auto is_needed = [](const Tried& tried) { return tried.verdict == Tried::Verdict::kNeeded; };
    if (luck.cost > 0 && !(whenever_ && std::ranges::any_of(result_.tried, is_needed))) {
      const std::uint64_t others = luck.split_vote ? luck.splits : luck.as_much;
      add(fmt::format("bad luck adds {}: {} {} of {} runs with other seeds", amount(luck.cost),
                      luck.split_vote ? "the votes were split, as in" : "it is as much in", others, luck.runs));
    }
    if (!untested.empty() && luck.runs >= kFewest) {
      const std::string rare = fmt::format("it recurs too rarely ({} of {} runs) to rule out: {}", luck.still,
                                           luck.runs, fmt::join(untested, ", "));
      if (text.empty()) {
        result_.doubt = rare;
        return;
      }
      add(rare);
    }
    result_.answer = std::move(text);
    if (!result_.answer.empty()) return;
    if (luck.runs < kFewest) {
      result_.doubt = fmt::format("too few runs to tell: {}, and {} are needed", luck.runs, kFewest);
    } else if (const std::string move = last_move(); !move.empty()) {
      result_.doubt = "just before: " + move;
    } else if (result_.effect->what == Effect::What::kPromise && !result_.effect->expectation &&
               4 * luck.still >= 3 * luck.runs) {
      result_.doubt = fmt::format("it breaks in {} of {} runs, whatever is left out: the cause is in the code",
                                  luck.still, luck.runs);
    }
  }

  /// What the operator of a migration did last before the effect; empty if that was long ago.
  [[nodiscard]] std::string last_move() const {
    constexpr Duration kLately = std::chrono::seconds(30);
    std::string what;
    if (!result_.effect->entry) return what;
    const Time began = result_.effect->entry->at;
    for (const measure::Entry& entry : result_.run.measures.story) {
      const bool acted = entry.kind == measure::Kind::kMove;
      if (acted && entry.at <= began && began - entry.at <= kLately) what = entry.text;
    }
    return what;
  }

  void tell(RunResult traced) {
    // It ends with the effect, and some things had not: how they ended the whole run tells.
    for (Entry& entry : traced.measures.story) {
      const auto same = std::ranges::find_if(result_.run.measures.story, [&](const Entry& whole) {
        return whole.at == entry.at && whole.kind == entry.kind && whole.nodes == entry.nodes &&
               whole.client == entry.client;
      });
      if (same != result_.run.measures.story.end()) entry.text = same->text;
    }
    std::vector<std::size_t> roots;
    for (const Tried& tried : result_.tried) {
      if (!matters(tried)) continue;
      roots.insert(roots.end(), tried.faults.begin(), tried.faults.end());
    }
    std::ranges::sort(roots);
    if (result_.effect->what == Effect::What::kPromise && !result_.effect->expectation) {
      result_.steps = causes(traced, result_.faults, roots, *result_.effect->entry);
    } else {
      result_.steps = chain(traced, result_.faults, roots, *result_.effect->entry);
    }
  }

  const Document& document_;
  const std::string& path_;
  const ExplainOptions& options_;
  Scenario scenario_;
  Duration duration_ = Duration::max();
  Explanation result_;
  std::size_t faults_tried_ = 0;  // come first in result_.tried until it is sorted
  bool whenever_ = false;         // with no fault to come after, it may happen at any time
  Experiment outcome_;
};

}  // namespace

measure::Kind kind_named(const std::string& name) {
  std::vector<std::string> names;
  for (int i = 0; i < measure::kKinds; ++i) {
    const auto kind = static_cast<measure::Kind>(i);
    names.push_back(line(kind));
    if (names.back() == name) return kind;
  }
  const std::string meant = nearest(name, names);
  throw std::invalid_argument(fmt::format("a story has no '{}'{}; it has {}", name,
                                          meant.empty() ? "" : " (did you mean " + meant + "?)",
                                          fmt::join(names, ", ")));
}

std::string line(Tried::Verdict verdict) {
  switch (verdict) {
    case Tried::Verdict::kNeeded: return "needed";
    case Tried::Verdict::kEnough: return "enough alone, as others were";
    case Tried::Verdict::kTogether: return "enough together";
    case Tried::Verdict::kAdds: return "adds to it";
    case Tried::Verdict::kReduces: return "the change makes it worse";
    case Tried::Verdict::kIrrelevant: return "makes no difference";
    case Tried::Verdict::kUnknown: return "unknown";
  }
  return {};
}

Explanation explain(const Document& document, const std::string& path, const Question& question,
                    const ExplainOptions& options) {
  return Explainer(document, path, options).explain(question);
}

}  // namespace kraftsim::scenario
