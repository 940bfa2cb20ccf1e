// Threads of a process, cores of a machine, and nodes that share one or the other.
#include "tests/sim/model/world/lab.hpp"

using namespace kraftsim::world;

namespace {

WorldOptions two_threads() {
  WorldOptions options = plain_options();
  options.served_by[1] = 1;  // channel 1 is for the second thread
  return options;
}

}  // namespace

TEST_CASE("a thread that computes holds up nobody but itself") {
  Lab lab(2, two_threads());
  lab.connect({{1, 0}});
  lab.world.request(n(1), n(0), text("hello"), 1);
  lab.run(20ms);
  lab.log.clear();
  lab.world.occupy({n(0), 1}, 5s);
  lab.world.request(n(1), n(0), text("vote"));
  lab.world.request(n(1), n(0), text("heartbeat"), 1);
  CHECK(lab.run(10s) == Log{"21ms 0<-1 vote", "5.02s 0<-1 heartbeat"});
}

TEST_CASE("a pause stops all threads; each has its own timer, and its own write") {
  Lab lab(1);
  lab.world.set_timer({n(0), 0}, at(5ms));
  lab.world.set_timer({n(0), 1}, at(6ms));
  lab.world.write({n(0), 2}, 0, true);  // blocks neither of the others
  lab.world.pause(n(0), 20ms);
  CHECK(lab.run(50ms) == Log{"20ms 0 timer", "20ms 0 timer", "20ms 0 written"});
}

TEST_CASE("what is ready soon is taken over at once, what is not when its turn comes, all in order") {
  Lab lab(1);
  CHECK(lab.world.take_over({n(0), 1}, 0));
  lab.world.occupy({n(0), 0}, 2ms);
  CHECK(lab.world.take_over({n(0), 1}, 0));  // and counts as busy until then
  lab.world.occupy({n(0), 0}, 98ms);
  CHECK_FALSE(lab.world.take_over({n(0), 1}, 0));
  CHECK_FALSE(lab.world.take_over({n(0), 1}, 2));  // that is ready, but comes behind what was promised before
  CHECK(lab.run(1s) == Log{"100ms 0 goes on in 1", "100ms 0 goes on in 1"});
}

TEST_CASE("a thread can be made to wait for what another is at") {
  Lab lab(1);
  lab.world.occupy({n(0), 0}, 3ms);
  lab.world.wait_for({n(0), 1}, 0);
  lab.world.set_timer({n(0), 1}, at(0ms));
  CHECK(lab.run(1s) == Log{"3ms 0 timer"});
}

TEST_CASE("threads that compute at once share the cores of their machine, with those of other nodes on it") {
  Lab lab(3);
  lab.world.share_machine(n(1), n(0));
  lab.world.set_cores(n(0), 1);
  const auto finished = [&](ThreadOf thread, Duration cpu) {
    lab.world.occupy(thread, cpu);
    lab.world.set_timer(thread, at(0ms));
  };
  finished({n(0), 0}, 10ms);  // alone
  finished({n(1), 0}, 10ms);  // beside another
  finished({n(2), 0}, 10ms);  // on a machine of its own
  finished({n(1), 1}, 10ms);  // beside two
  CHECK(lab.run(1s) == Log{"10ms 0 timer", "10ms 2 timer", "20ms 1 timer", "30ms 1 timer"});
}

TEST_CASE("who hands work over no longer computes when that begins") {
  Lab lab(1);
  lab.world.set_cores(n(0), 1);
  lab.world.occupy({n(0), 0}, 3ms);
  REQUIRE(lab.world.take_over({n(0), 1}, 0));
  lab.world.occupy({n(0), 1}, 10ms);
  lab.world.set_timer({n(0), 1}, at(0ms));
  CHECK(lab.run(1s) == Log{"13ms 0 timer"});
}

TEST_CASE("a process moves as a whole, and has one clock and one speed") {
  Lab lab(4);
  lab.world.jump_clock(n(0), 5s);
  lab.world.share_process(n(1), n(0));
  CHECK(lab.world.local_now(n(1)) == at(5s));
  lab.world.jump_clock(n(1), 1s);
  lab.world.disturb_clock(n(1), 100'000);
  lab.world.slow_cpu(n(1), 200);
  lab.run(1s);
  for (const int node : {0, 1}) {
    CHECK(lab.world.local_now(n(node)) == at(7100ms));
    CHECK(lab.world.is_slowed(n(node)));
  }
  lab.world.share_machine(n(0), n(3));
  CHECK(lab.world.sharing(n(1), /*machine=*/true) == std::vector{n(0), n(1), n(3)});
  lab.world.crash(n(3), /*machine=*/true);
  CHECK(lab.run(1s) == Log{"1s 0 crashed", "1s 1 crashed", "1s 3 crashed"});
}

TEST_CASE("work that no thread is held up by takes longer on a slow CPU as well") {
  Lab lab(2);
  lab.world.slow_cpu(n(0), 150);
  CHECK(lab.world.at_its_pace(n(0), 10ms) == 15ms);
  CHECK(lab.world.at_its_pace(n(1), 10ms) == 10ms);
}

TEST_CASE("a process starts as a whole or not at all") {
  Lab lab(2);
  lab.world.share_process(n(1), n(0));
  lab.world.stop(n(1));
  lab.world.start(n(1));  // the rest of it is still there
  CHECK(lab.run(1ms).empty());
  lab.world.stop(n(0));
  lab.world.fail_disk(n(0), DiskError::kRead);
  lab.world.start(n(1));
  CHECK(lab.run(2ms).empty());
  CHECK(lab.world.lacks_disk(n(0)));
  lab.world.fail_disk(n(0), DiskError::kNone);
  lab.world.start(n(0));
  CHECK(lab.run(3ms) == Log{"2ms 0 started", "2ms 1 started"});
}

TEST_CASE("nodes in one process pause, crash and start together; a machine takes all of its nodes with it") {
  Lab lab(3);
  lab.world.share_process(n(1), n(0));
  lab.world.share_machine(n(2), n(0));
  lab.world.pause(n(0), 10ms);
  CHECK(lab.world.process(n(1)) == ProcessState::kPaused);
  CHECK(lab.world.process(n(2)) == ProcessState::kUp);
  lab.run(20ms);
  lab.world.crash(n(1));
  lab.run(21ms);
  lab.world.start(n(0));
  CHECK(lab.run(30ms) == Log{"20ms 0 crashed", "20ms 1 crashed", "21ms 0 started", "21ms 1 started"});
  lab.log.clear();
  lab.world.crash(n(1), /*machine=*/true);
  CHECK(lab.run(40ms) == Log{"30ms 0 crashed", "30ms 1 crashed", "30ms 2 crashed"});
}

TEST_CASE("giving up on a connection that is still being made forgets the request and not the connection") {
  Lab lab(2, negotiating_options(98ms));
  lab.world.request(n(0), n(1), text("too late"));
  lab.run(50ms);
  lab.world.give_up(n(0), n(1), 0, 50ms);
  lab.world.request(n(0), n(1), text("again"));
  CHECK(lab.run(200ms) == Log{"103ms 1<-0 again"});
  lab.world.give_up(n(0), n(1), 0, 99ms);  // it has stood for 98 ms: the request was on the wire for no longer
  lab.world.request(n(0), n(1), text("still there"));
  CHECK(lab.run(210ms) == Log{"103ms 1<-0 again", "201ms 1<-0 still there"});
  lab.world.give_up(n(0), n(1), 0, 99ms);
  CHECK(lab.run(300ms) == Log{"103ms 1<-0 again", "201ms 1<-0 still there", "211ms 1 lost client 0"});
}
