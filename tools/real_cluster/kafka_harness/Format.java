// Runs Kafka's storage tool several times in one JVM. Each input line has the arguments of one run, separated by tabs.
import java.util.Scanner;
import kafka.tools.StorageTool;

public class Format {
  public static void main(String[] arguments) {
    for (Scanner input = new Scanner(System.in); input.hasNextLine();) {
      int status = StorageTool.execute(input.nextLine().split("\t"), System.out);
      if (status != 0) System.exit(status);
    }
    System.exit(0);
  }
}
