// TCP's loss recovery. The measured figures are from Linux 6.18 on a loopback connection, with a socket filter that
// dropped segments.
#include <algorithm>
#include <optional>

#include "tests/sim/model/world/lab.hpp"

namespace kraftsim::world {
namespace {

/// Linux's timers on a link with almost no latency.
WorldOptions loopback(std::uint64_t seed = 1) {
  WorldOptions options = plain_options();
  options.seed = seed;
  options.link.latency = Quantiles(20us);
  options.connection.retransmission_timeout = ConnectionProfile{}.retransmission_timeout;
  options.connection.channels[0].serves_replaced = true;
  return options;
}

/// The time from now until node `to` is next told anything; none if that takes more than 20 minutes.
std::optional<Duration> wait_for(Lab& lab, NodeId to, Duration heal_after, NodeId from) {
  const Time start = lab.world.now();
  std::optional<Duration> took;
  const auto note = [&](const What& what) {
    const auto* const arrived = get_if<Arrived>(&what);
    const auto* const lost = get_if<ConnectionLost>(&what);
    if (!took && ((arrived != nullptr && arrived->node == to) || (lost != nullptr && lost->node == to))) {
      took = lab.world.now() - start;
    }
  };
  lab.run(start.time_since_epoch() + heal_after, note);
  lab.world.heal(from, to);
  lab.run(start.time_since_epoch() + 20min, note);
  return took;
}

void check_near(std::optional<Duration> actual, Duration measured) {
  CHECK(std::chrono::abs(actual.value_or(Duration{}) - measured) <= measured / 50);
}

std::int64_t arrivals(const Log& log) {
  return std::ranges::count_if(log, [](const std::string& line) { return line.contains("<-"); });
}

}  // namespace

TEST_CASE("a request arrives after a cut at the times measured on Linux") {
  const std::vector<std::pair<Duration, Duration>> measured{{100ms, 210ms}, {300ms, 420ms}, {700ms, 840ms},
                                                            {1s, 1660ms},   {2s, 3320ms},   {5s, 6620ms},
                                                            {10s, 13510ms}, {20s, 26820ms}};
  for (const auto& [cut, arrival] : measured) {
    Lab lab(2, loopback());
    lab.connect({{0, 1}});
    lab.world.cut(n(0), n(1));
    lab.world.request(n(0), n(1), text("a"));
    check_near(wait_for(lab, n(1), cut, n(0)), arrival);
  }
}

TEST_CASE("the time that a server takes for a quick reply counts towards the retransmission timeout") {
  // Kafka's forwarded requests, which take about 30 ms, resumed after 15.3 to 15.6 s (data/kafka_loopback_more.json).
  for (const auto& [reply, resumes] : {std::pair<Duration, Duration>{33ms, 15400ms}, {100ms, 13300ms}}) {
    Lab lab(2, loopback());
    for (int i = 0; i < 60; ++i) {
      lab.world.request(n(0), n(1), text("request"));
      lab.run(lab.world.now().time_since_epoch() + reply);
      lab.world.respond(n(1), n(0), text("response"));
      lab.run(lab.world.now().time_since_epoch() + 20ms);
    }
    lab.world.cut(n(0), n(1));
    lab.world.request(n(0), n(1), text("stalled"));
    check_near(wait_for(lab, n(1), 10s, n(0)), resumes);
  }
}

TEST_CASE("the retransmission timeout grows with the round trip") {
  kraft::Rng rng(1);
  for (int i = 0; i < 30; ++i) {
    const Duration latency = rng.between(1ms, 400ms);
    WorldOptions options = loopback();
    options.link.latency = Quantiles(latency);
    Lab lab(2, options);
    lab.world.request(n(0), n(1), text("hello"));
    lab.run(5s);
    lab.world.cut(n(0), n(1));
    lab.world.request(n(0), n(1), text("a"));
    CHECK(wait_for(lab, n(1), latency + 1ms, n(0)) == 208ms + 3 * latency - (2 * latency) % 4ms);
  }
}

TEST_CASE("a later message reveals a loss after one round trip") {
  Lab lab(2);
  lab.connect({{0, 1}});
  lab.world.cut(n(0), n(1));
  lab.world.request(n(0), n(1), text("a"));
  lab.run(20ms);
  lab.world.heal(n(0), n(1));
  lab.world.request(n(0), n(1), text("b"));
  CHECK(lab.run(1s) == Log{"23ms 1<-0 a", "23.000001ms 1<-0 b"});
}

TEST_CASE("a message that only observes does not reveal a loss") {
  struct Observer : Text {
    Observer() : Text("b", 100) { only_observes_ = true; }
  };
  Lab lab(2);
  lab.connect({{0, 1}});
  lab.world.cut(n(0), n(1));
  lab.world.request(n(0), n(1), text("a"));
  lab.run(20ms);
  lab.world.heal(n(0), n(1));
  lab.world.request(n(0), n(1), kraft::share<Observer>());
  CHECK(arrivals(lab.run(200ms)) == 0);
  CHECK(arrivals(lab.run(1s)) == 2);
}

TEST_CASE("a cut of the acknowledgements stalls the data") {
  for (const auto& [interval, sent, measured] : {std::tuple(250ms, 80, 2), std::tuple(6000ms, 5, 1)}) {
    Lab lab(2, loopback());
    lab.connect({{0, 1}});
    lab.world.cut(n(1), n(0));
    for (int i = 1; i <= sent; ++i) {
      lab.world.request(n(0), n(1), text("a"));
      lab.run(10ms + i * interval);
    }
    CHECK(arrivals(lab.log) == measured);
    lab.world.heal(n(1), n(0));
    CHECK(arrivals(lab.run(5min)) == sent);
  }
}

TEST_CASE("a closed socket retransmits its data and its FIN, for 8 timeouts") {
  const auto after_close = [](Duration cut, std::optional<Duration> request_before) {
    Lab lab(2, loopback());
    lab.connect({{0, 1}});
    lab.world.cut(n(0), n(1));
    const Duration before = request_before.value_or(Duration{});
    if (request_before) lab.world.request(n(0), n(1), text("a"));
    lab.run(10ms + before);
    lab.world.disconnect(n(0), n(1));
    const std::optional<Duration> took = wait_for(lab, n(1), cut - before, n(0));
    return took ? std::optional(*took + before) : std::nullopt;
  };
  check_near(after_close(1s, std::nullopt), 1660ms);
  check_near(after_close(40s, 30s), 53460ms);
  CHECK_FALSE(after_close(60s, 30s).has_value());
}

TEST_CASE("an abandoned request arrives after its own retry") {
  Lab lab(2, loopback());
  lab.connect({{0, 1}});
  lab.world.cut(n(0), n(1));
  lab.world.request(n(0), n(1), text("first"));
  lab.run(30s);
  lab.world.disconnect(n(0), n(1));
  lab.world.heal(n(0), n(1));
  lab.world.request(n(0), n(1), text("retry"));
  const Log log = lab.run(2min, [&](const What& what) {
    const auto* const request = get_if<Arrived>(&what);
    if (request == nullptr || request->node != n(1)) return;
    lab.world.respond(n(1), n(0), text("to " + request->payload->text()), 0, request->generation);
  });
  REQUIRE(log.size() == 3);  // the late request gets no response, and its FIN does not close the new connection
  CHECK(log[0].ends_with("1<-0 retry"));
  CHECK(log[1].ends_with("0<-1 to retry"));
  CHECK(log[2].ends_with("1<-0 first"));
}

TEST_CASE("the kernel of a killed process retransmits, and a machine that has lost power does not") {
  for (const bool machine : {false, true}) {
    Lab lab(2, loopback());
    lab.connect({{0, 1}});
    lab.world.cut(n(1), n(0));
    lab.world.respond(n(1), n(0), text("a"));
    lab.run(100ms);
    lab.world.crash(n(1), machine);
    lab.world.start(n(1));
    CHECK(wait_for(lab, n(0), 1s, n(1)).has_value() == !machine);
  }
}

TEST_CASE("an open socket gives up on a silent peer after about a quarter of an hour") {
  Lab lab(2, loopback());
  lab.connect({{0, 1}});
  lab.world.cut(n(0), n(1));
  lab.world.request(n(0), n(1), text("a"));
  CHECK(lab.run(15min).empty());
  const Log log = lab.run(16min);
  REQUIRE(log.size() == 1);
  CHECK(log[0].ends_with("0 lost server 1"));
}

TEST_CASE("few idle fetches exceed 2 s on a lossy link, as on Linux") {
  // Measured: 3 of 10,832 at a loss of 10 %, and 92 of 9,198 at 20 %.
  const auto exceeding = [](std::uint32_t loss) {
    int polls = 0;
    int slow = 0;
    for (std::uint64_t seed = 1; polls < 10'000; ++seed) {
      Lab lab(2, loopback(seed));
      lab.connect({{0, 1}});
      lab.world.set_link(n(0), n(1), {.latency = Quantiles(20us), .loss_millionths = loss});
      lab.world.set_link(n(1), n(0), {.latency = Quantiles(20us), .loss_millionths = loss});
      for (bool is_answered = true; is_answered && polls < 10'000; ++polls) {
        const Time deadline = lab.world.now() + 2s;
        lab.world.request(n(0), n(1), text("fetch"));
        is_answered = lab.world.advance(deadline - 500ms) != nullptr;
        if (is_answered) {
          lab.run(lab.world.now().time_since_epoch() + 500ms);
          lab.world.respond(n(1), n(0), text("nothing"));
          is_answered = lab.world.advance(deadline) != nullptr;
        }
        slow += is_answered ? 0 : 1;
      }
    }
    return slow;
  };
  CHECK(exceeding(100'000) <= 15);
  const int at_a_fifth = exceeding(200'000);
  CHECK(at_a_fifth >= 60);
  CHECK(at_a_fifth <= 140);
}

TEST_CASE("a request and its response take as long on a lossy link as on Linux") {
  // The mean of at least 2,000 exchanges, without the 5 ms that each side waited before it sent.
  for (const auto& [loss, measured] :
       {std::pair(50'000U, 24ms), std::pair(100'000U, 54ms), std::pair(250'000U, 302ms)}) {
    Duration total{};
    std::int64_t exchanges = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      Lab lab(2, loopback(seed));
      lab.connect({{0, 1}});
      lab.world.set_link(n(0), n(1), {.latency = Quantiles(20us), .loss_millionths = loss});
      lab.world.set_link(n(1), n(0), {.latency = Quantiles(20us), .loss_millionths = loss});
      for (; lab.world.now() < at(40s); ++exchanges) {
        const Time sent = lab.world.now();
        lab.world.request(n(0), n(1), text("request"));
        if (lab.world.advance(sent + 15s) == nullptr) break;
        lab.world.advance(lab.world.now() + 5ms);
        lab.world.respond(n(1), n(0), text("response"));
        if (lab.world.advance(sent + 15s) == nullptr) break;
        total += lab.world.now() - sent - 5ms;
        lab.world.advance(lab.world.now() + 5ms);
      }
    }
    CAPTURE(loss);
    CAPTURE((total / exchanges).count());
    CHECK(std::chrono::abs(total / exchanges - measured) < measured / 4);
  }
}

TEST_CASE("messages of any size arrive once and in order through loss, cuts and narrow links") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    kraft::Rng rng(seed);
    WorldOptions options = loopback(seed);
    options.shuffle_ties = seed % 2 == 0;
    options.link.latency = Quantiles::uniform(0ms, rng.between(1us, 50ms));
    options.connection.retransmission_timeout_max = 5s;
    Lab lab(2, options);
    lab.world.request(n(0), n(1), text("hello"));
    lab.run(1s);
    int sent = 0;
    int received = 0;
    const auto check_order = [&](const What& what) {
      CHECK(get<Arrived>(what).payload->text() == std::to_string(received++));
    };
    for (int round = 0; round < 6; ++round) {
      const auto from = static_cast<int>(rng.below(2));
      const auto loss = static_cast<std::uint32_t>(rng.below(4)) * 100'000;
      const std::int64_t bandwidth = rng.chance(1, 2) ? 0 : 1'000'000;
      static_cast<void>(
          lab.world.damage_link(n(from), n(1 - from), {.bandwidth_bytes_per_s = bandwidth, .loss_millionths = loss}));
      if (rng.chance(1, 3)) lab.world.cut(n(from), n(1 - from));
      for (int i = 0; i < 20; ++i) {
        if (i == 10) lab.world.mend(n(from), n(1 - from));
        const auto bytes = static_cast<std::int64_t>(rng.below(rng.chance(1, 5) ? 50'000 : 500));
        lab.world.request(n(0), n(1), text(std::to_string(sent++), bytes));
        lab.run(lab.world.now().time_since_epoch() + rng.between(0ms, 100ms), check_order);
      }
    }
    lab.run(10min, check_order);
    CHECK(received == sent);
    CHECK_FALSE(lab.world.next_event_time().has_value());
  }
}

TEST_CASE("a loss in the link's profile and the same loss as a fault delay messages alike") {
  const auto total_delay = [](bool as_fault) {
    Lab lab(2, loopback());
    lab.connect({{0, 1}});
    if (as_fault) {
      static_cast<void>(lab.world.damage_link(n(0), n(1), {.loss_millionths = 100'000}));
    } else {
      lab.world.set_link(n(0), n(1), {.latency = Quantiles(20us), .loss_millionths = 100'000});
    }
    Duration total{};
    for (int i = 0; i < 20'000; ++i) {
      const Time sent = lab.world.now();
      lab.world.request(n(0), n(1), text("a"));
      total += lab.world.advance(kraft::kNever)->at - sent;
      lab.run(lab.world.now().time_since_epoch() + 10ms);
    }
    return total;
  };
  CHECK(std::chrono::abs(total_delay(true) - total_delay(false)) < total_delay(false) / 10);
}

TEST_CASE("a stream queues only if its rate exceeds the capacity, whatever the interval of its samples") {
  for (const Duration interval : {10ms, 250ms, 2000ms}) {
    for (const int percent : {90, 110}) {
      Pipe pipe;
      Duration queued{};
      for (Time now{10s}; now < Time(110s); now += interval) {
        queued = pipe.add(now, interval * percent / 100, interval) - now;
      }
      CHECK(queued == (percent < 100 ? 0s : 10s));
    }
  }
}

TEST_CASE("a stream of weight 2 is delayed once the pipe is more than half full") {
  for (const auto& [percent, delay] : {std::pair{30, 0ms}, {50, 0ms}, {60, 20ms}, {90, 80ms}}) {
    Pipe link;
    Duration queued{};
    for (Time now{10s}; now < Time(20s); now += 100ms) queued = link.add(now, percent * 1ms, 100ms, 2) - now;
    CHECK(std::chrono::round<std::chrono::milliseconds>(queued) == delay);
  }
}

}  // namespace kraftsim::world
