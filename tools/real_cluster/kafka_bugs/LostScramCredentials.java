// Loses a SCRAM credential on one combined node, without any fault. After a clean restart, the node replays the deletion
// of one user and the creation of another in one delta.
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

public final class LostScramCredentials {
  // The deleted user must come first in the iteration order of a HashMap.
  private static final String DELETED = "carol";
  private static final String KEPT = "alice";
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;

  public static void main(String[] arguments) {
    Experiment.run(arguments, LostScramCredentials::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, List.of(LocalQuorum.Role.COMBINED), List.of(1));
    Experiment.step("Start a combined node, create user %s, delete it, and create user %s", DELETED, KEPT);
    quorum.start(1);
    quorum.call(1, LostScramCredentials::users);
    try (Admin admin = quorum.connect(1)) {
      alter(admin, creation(DELETED), Set.of(DELETED));
      alter(admin, new UserScramCredentialDeletion(DELETED, MECHANISM), Set.of());
      alter(admin, creation(KEPT), Set.of(KEPT));
    }

    Experiment.step("Restart the node cleanly");
    quorum.stop(1);
    quorum.start(1);
    Set<String> users = quorum.call(1, LostScramCredentials::users);
    Experiment.observe("users: %s", users);
    if (users.contains(KEPT)) return Experiment.notReproduced("the user still exists");
    return Experiment.reproduced("the credential of a user that was never deleted is gone");
  }

  private static UserScramCredentialAlteration creation(String user) {
    return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(MECHANISM, 4096), "password of " + user);
  }

  private static void alter(Admin admin, UserScramCredentialAlteration change, Set<String> expected) throws Exception {
    admin.alterUserScramCredentials(List.of(change)).all().get();
    Experiment.await("the change of " + change.user(), () -> users(admin).equals(expected));
    Experiment.observe("users: %s", expected);
  }

  private static Set<String> users(Admin admin) throws ExecutionException, InterruptedException {
    return admin.describeUserScramCredentials().all().get().keySet();
  }
}
