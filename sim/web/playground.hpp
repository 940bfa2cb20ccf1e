// The simulator behind the playground's page: requests and responses in JSON.
// A request has all that its response depends on, so the page can replace a busy simulator with a new one at any time.
#pragma once

#include <string>
#include <string_view>

#include "sim/web/playback.hpp"
#include "sim/web/sweeps.hpp"

namespace kraftsim::web {

class Playground {
 public:
  /// `request` is an object. Its "do" selects one of these, and all but the first need a "work" (work.hpp):
  ///   list                         {"scenarios": {name: text}, "faults": {type: example}}, without the scenarios for
  ///                                the Kafka engine
  ///   view    now_ns [traced]      see view.hpp
  ///   inject  now_ns fault         the work with one more fault
  ///   end     now_ns number        the work in which that fault ends then; one that has not begun is removed
  ///   remove  number               the work without that fault
  ///   export                       see `exported` in work.hpp
  ///   sweep   seeds done [report]  {}, or with "report" as Sweeps::report
  /// The response to a failed request is {"error": text, "problems": as in view.hpp}.
  [[nodiscard]] std::string answer(std::string_view request);

 private:
  [[nodiscard]] Document respond(const Document& request);

  Playback playback_;
  Sweeps sweeps_;
};

}  // namespace kraftsim::web
