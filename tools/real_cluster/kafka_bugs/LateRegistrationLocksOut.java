// Delivers the registration of a killed broker process between the registration and the first heartbeat of its
// successor. The controller accepts it, and then rejects every heartbeat of the running process.
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;

public final class LateRegistrationLocksOut {
  private static final int BROKER = 2;
  private static final String CLIENT_ID = String.valueOf(BROKER);
  private static final String REGISTERED = "Successfully registered broker";

  public static void main(String[] arguments) {
    Experiment.run(arguments, LateRegistrationLocksOut::run);
  }

  private static boolean isUnfenced(OneTopic topic, ControllerProxy proxy, boolean arrivesFirst) throws Exception {
    LocalQuorum quorum = topic.quorum;
    var registration = proxy.hold(ApiKeys.BROKER_REGISTRATION, CLIENT_ID);
    quorum.start(BROKER);
    registration.awaitRequest();
    quorum.kill(BROKER);
    proxy.passNewRequests(registration);

    int registrations = quorum.logLines(BROKER, REGISTERED).size();
    var heartbeat = proxy.hold(ApiKeys.BROKER_HEARTBEAT, CLIENT_ID);
    quorum.start(BROKER);
    Experiment.await("the registration", () -> quorum.logLines(BROKER, REGISTERED).size() > registrations);
    if (!arrivesFirst) {
      heartbeat.release();
      topic.awaitListed(BROKER, true);
    }
    registration.release();
    Thread.sleep(2000); // a rejection is not logged
    heartbeat.release();
    return Experiment.holdsWithin(Duration.ofSeconds(30), () -> topic.isListed(BROKER));
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    var proxy = new ControllerProxy(topic.quorum, OneTopic.CONTROLLER);
    topic.quorum.start(OneTopic.CONTROLLER);
    topic.awaitListed(OneTopic.CONTROLLER, true);

    Experiment.step("Control: the former registration arrives after the first heartbeat");
    Experiment.require(isUnfenced(topic, proxy, false), "the broker is fenced in the control");
    topic.killAndAwaitFencing(BROKER);

    Experiment.step("The former registration arrives before the first heartbeat");
    if (isUnfenced(topic, proxy, true)) return Experiment.notReproduced("the broker is unfenced");
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, BROKER, "STALE_BROKER_EPOCH"),
        "the broker is fenced for another reason");

    Experiment.step("Workaround: restart %d", BROKER);
    topic.quorum.kill(BROKER);
    topic.startAndAwaitUnfencing(BROKER);
    return Experiment.reproduced("the broker stays fenced until it is restarted");
  }
}
