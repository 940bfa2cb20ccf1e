// Dispatches the requests, and turns exceptions into responses.
#include "sim/web/playground.hpp"

#include <stdexcept>
#include <utility>

#include "sim/model/faults/fault.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/web/view.hpp"

namespace kraftsim::web {
namespace {

Document list() {
  Document all;
  for (const scenario::BuiltIn& one : scenario::built_in_scenarios()) all["scenarios"][one.name] = one.text;
  for (const cluster::FaultAction& kind : cluster::fault_kinds()) {
    const cluster::FaultInfo& info = cluster::info_of(kind);
    all["faults"][info.name] = Document{{info.name, scenario::parse_document(info.example)}}.dump();
  }
  return all;
}

}  // namespace

Document Playground::respond(const Document& request) {
  const std::string what = request.at("do");
  if (what == "list") return list();
  Work work = Work::of(request.at("work"));
  const auto now = [&] { return kraft::Duration(request.at("now_ns").get<std::int64_t>()); };
  if (what == "view") {
    const std::vector<Moment> moments = playback_.at(work, now(), request.value("traced", false));
    return view_of(playback_.reading(), moments, now());
  }
  if (what == "inject") return with_fault(std::move(work), request.at("fault"), now()).json();
  if (what == "end") return with_fault_ended(std::move(work), request.at("number"), now()).json();
  if (what == "remove") return without_fault(std::move(work), request.at("number")).json();
  if (what == "export") return exported(Reading(std::move(work)));
  if (what != "sweep") throw std::invalid_argument("unknown request '" + what + "'");
  sweeps_.run(std::move(work), request.at("seeds"), request.at("done"));
  return request.value("report", false) ? sweeps_.report() : Document::object();
}

std::string Playground::answer(std::string_view request) {
  Document response;
  try {
    response = respond(scenario::parse_document(request));
  } catch (const scenario::ScenarioError& error) {
    response = {{"error", error.what()}, {"problems", problems_of(error.diagnostics())}};
  } catch (const std::exception& error) {
    response = {{"error", error.what()}, {"problems", Document::array()}};
  }
  return response.dump(-1, ' ', false, Document::error_handler_t::replace);
}

}  // namespace kraftsim::web
