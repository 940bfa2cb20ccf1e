// Compiles the engine for one Kafka release: java Build.java SOURCE_DIR OUT_DIR JAR...
//
// The sources in src/ are written for the newest release. Two mechanisms cover the others. Both inspect the jars and
// not a version number, so that local builds of Kafka work too:
// - variants/NAME/condition names a class ("a.B"), a method ("a.B#m") or a method with its number of parameters
//   ("a.B#m/2"). The sources in variants/NAME/present are compiled if the jars contain it, else those in absent.
// - relocations.txt lists classes that have moved to another package. Imports of them are redirected.
//
// replication/ has the same layout, and is compiled afterwards. If that fails, only the engine kafka-full is unavailable.
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

public final class Build {
  private static final Pattern IMPORT = Pattern.compile("^import ([\\w.]+);", Pattern.MULTILINE);
  private static final List<String> REQUIRED_CLASSES =
      List.of("org.apache.kafka.common.Uuid", "org.apache.kafka.raft.KafkaRaftClient", "org.apache.kafka.raft.VoterSet",
          "org.apache.kafka.server.common.KRaftVersion", "org.apache.kafka.controller.QuorumController",
          "org.slf4j.Logger");

  private record Relocation(String current, String former) {
    boolean covers(String className) {
      return current.endsWith(".") ? className.startsWith(current) : className.equals(current);
    }
  }

  private static final class BuildException extends Exception {
    private static final long serialVersionUID = 1;

    BuildException(String message) {
      super(message);
    }
  }

  private final Path sourceDir;
  private final List<String> jars;
  private final ClassLoader kafka;
  private final List<Relocation> relocations = new ArrayList<>();

  private Build(Path sourceDir, List<String> jars) throws IOException, BuildException {
    this.sourceDir = sourceDir;
    this.jars = jars;
    List<URL> urls = new ArrayList<>();
    for (String jar : jars) {
      if (!Files.exists(Path.of(jar))) throw new BuildException(jar + " does not exist");
      urls.add(Path.of(jar).toUri().toURL());
    }
    kafka = new URLClassLoader(urls.toArray(new URL[0]), ClassLoader.getPlatformClassLoader());
    for (String line : Files.readAllLines(sourceDir.resolve("relocations.txt"))) {
      if (line.isBlank() || line.startsWith("#")) continue;
      String[] names = line.trim().split("\\s+");
      if (names.length != 2) throw new BuildException("expected two names in relocations.txt, got '" + line + "'");
      relocations.add(new Relocation(names[0], names[1]));
    }
  }

  public static void main(String[] args) {
    if (args.length < 3) {
      System.err.println("usage: java Build.java SOURCE_DIR OUT_DIR JAR...");
      System.exit(2);
    }
    try {
      new Build(Path.of(args[0]), List.of(args).subList(2, args.length)).compile(Path.of(args[1]));
    } catch (BuildException e) {
      fail(e.getMessage());
    } catch (IOException | LinkageError e) {
      fail(e.toString());
    }
  }

  private static void fail(String reason) {
    System.err.println("cannot build the Kafka engine: " + reason);
    System.exit(1);
  }

  private void compile(Path outDir) throws IOException, BuildException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) throw new BuildException("this Java runtime has no compiler; install JDK 25 or later");
    for (String name : REQUIRED_CLASSES) {
      if (!hasClass(name)) throw new BuildException("expected the jars of Kafka 3.9 or later, but none has " + name);
    }
    compile(compiler, sourceDir, outDir);
    if (!hasClass("kafka.server.KafkaApis")) return;
    try {
      compile(compiler, sourceDir.resolve("replication"), outDir);
    } catch (BuildException e) {
      Files.writeString(outDir.resolve("replication-errors.txt"), e.getMessage());
    }
  }

  private void compile(JavaCompiler compiler, Path root, Path outDir) throws IOException, BuildException {
    List<JavaFileObject> sources = new ArrayList<>();
    for (Path directory : sourceDirectories(root)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(f -> f.toString().endsWith(".java")).sorted().toList()) sources.add(load(file));
      }
    }
    Files.createDirectories(outDir);
    // The excluded warnings concern the contents of the jars. Inline string concatenation shortens the start.
    List<String> options = List.of("--release", "25", "-proc:none", "-implicit:none", "-XDstringConcat=inline",
        "-Xlint:all,-path,-classfile", "-sourcepath", "", "-cp",
        outDir + File.pathSeparator + String.join(File.pathSeparator, jars), "-d", outDir.toString());
    StringWriter diagnostics = new StringWriter();
    if (!compiler.getTask(diagnostics, null, null, options, null, sources).call()) {
      throw new BuildException("the engine does not support the API of these Kafka jars:\n" + diagnostics);
    }
    System.err.print(diagnostics);
  }

  private List<Path> sourceDirectories(Path root) throws IOException, BuildException {
    List<Path> directories = new ArrayList<>(List.of(root.resolve("src")));
    try (Stream<Path> variants = Files.list(root.resolve("variants"))) {
      for (Path variant : variants.filter(Files::isDirectory).sorted().toList()) {
        String condition = Files.readString(variant.resolve("condition")).trim();
        Path selected = variant.resolve(holds(condition) ? "present" : "absent");
        if (Files.isDirectory(selected)) directories.add(selected);
      }
    }
    return directories;
  }

  private boolean holds(String condition) throws BuildException {
    String[] parts = condition.split("[#/]");
    String className = relocate(parts[0]);
    if (!hasClass(className)) return false;
    if (parts.length == 1) return true;
    try {
      return Arrays.stream(Class.forName(className, false, kafka).getDeclaredMethods())
          .filter(method -> method.getName().equals(parts[1]))
          .anyMatch(method -> parts.length == 2 || method.getParameterCount() == Integer.parseInt(parts[2]));
    } catch (ClassNotFoundException | LinkageError e) {
      throw new BuildException("cannot load " + className + " from the jars: " + e);
    }
  }

  private boolean hasClass(String name) {
    return kafka.getResource(name.replace('.', '/') + ".class") != null;
  }

  private String relocate(String className) {
    for (Relocation relocation : relocations) {
      if (!relocation.covers(className)) continue;
      String former = relocation.former() + className.substring(relocation.current().length());
      if (hasClass(former)) return former;
    }
    return className;
  }

  private JavaFileObject load(Path file) throws IOException {
    String text = IMPORT.matcher(Files.readString(file))
                      .replaceAll(match -> Matcher.quoteReplacement("import " + relocate(match.group(1)) + ";"));
    return new SimpleJavaFileObject(file.toUri(), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }
}
