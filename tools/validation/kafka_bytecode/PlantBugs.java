// Plants bugs in Kafka's classes with Javassist: java PlantBugs.java BUGS OUT_DIR JAR...
//
// BUGS has one paragraph for each bug. Each line is a key, a tab and a value, or a comment that starts with "#":
//   name, description  identify the bug
//   class, method      locate the edit
//   call               names a method that is called exactly once there
//   replacement        is the Javassist statement that replaces the call: $0 is the receiver, $_ the result, and
//                      $proceed($$) the original call; "{}" drops the call; Kafka's Errors is imported
// The edited class is written below OUT_DIR/NAME and verified. The names are printed on standard output.
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.NotFoundException;
import javassist.expr.ExprEditor;
import javassist.expr.MethodCall;

public final class PlantBugs {
  private record Bug(String name, String className, String method, String call, String replacement) {}

  private static final class CallEditor extends ExprEditor {
    private final Bug bug;
    private int matches;

    CallEditor(Bug bug) {
      this.bug = bug;
    }

    @Override
    public void edit(MethodCall call) throws CannotCompileException {
      if (!call.getMethodName().equals(bug.call())) return;
      call.replace(bug.replacement());
      matches++;
    }
  }

  public static void main(String[] args) throws IOException {
    List<String> jars = List.of(args).subList(2, args.length);
    for (Bug bug : read(Path.of(args[0]))) {
      Path directory = Path.of(args[1], bug.name());
      try {
        plant(bug, directory, jars);
        verify(bug, directory, jars);
      } catch (CannotCompileException | NotFoundException | ClassNotFoundException | LinkageError error) {
        System.err.println("cannot plant " + bug.name() + ": " + error);
        System.exit(1);
      }
      System.out.println(bug.name());
    }
  }

  private static List<Bug> read(Path file) throws IOException {
    List<Bug> bugs = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (String text : Files.readString(file).replaceAll("(?m)^#.*\n", "").strip().split("\n\n+")) {
      String name = value(text, "name");
      if (!names.add(name)) throw new IOException("expected distinct names, got " + name + " twice");
      bugs.add(
          new Bug(name, value(text, "class"), value(text, "method"), value(text, "call"), value(text, "replacement")));
    }
    return bugs;
  }

  private static String value(String paragraph, String key) throws IOException {
    List<String> lines = paragraph.lines().filter(line -> line.startsWith(key + "\t")).toList();
    if (lines.size() != 1) throw new IOException("expected one " + key + ", got:\n" + paragraph);
    return lines.get(0).substring(key.length() + 1);
  }

  private static void plant(Bug bug, Path directory, List<String> jars)
      throws CannotCompileException, NotFoundException, IOException {
    ClassPool pool = new ClassPool(true); // a shared pool would accumulate the edits
    for (String jar : jars) pool.appendClassPath(jar);
    pool.importPackage("org.apache.kafka.common.protocol");
    CtClass edited = pool.get(bug.className());
    CallEditor editor = new CallEditor(bug);
    for (CtMethod method : edited.getDeclaredMethods(bug.method())) method.instrument(editor);
    if (editor.matches != 1) {
      throw new NotFoundException(
          "expected one call of " + bug.call() + " in " + bug.method() + ", got " + editor.matches);
    }
    edited.writeFile(directory.toString());
  }

  private static void verify(Bug bug, Path directory, List<String> jars) throws ClassNotFoundException, IOException {
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String jar : jars) urls.add(Path.of(jar).toUri().toURL());
    try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[] ::new))) {
      // Reflection makes HotSpot link the class, which verifies it without running its static initializer.
      loader.loadClass(bug.className()).getDeclaredMethods();
    }
  }
}
