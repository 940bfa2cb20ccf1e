// Samples mutants of Kafka's classes with PIT: java Mutants.java LINES SEED COUNT OUT_DIR JAR...
//
// LINES lists the eligible lines as "org/apache/kafka/raft/QuorumState.java:12". Mutant N is written as a class file
// below OUT_DIR/N, and described on standard output.
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.classinfo.ClassName;
import org.pitest.classpath.ClassloaderByteArraySource;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;
import org.pitest.reloc.asm.ClassReader;
import org.pitest.reloc.asm.ClassVisitor;
import org.pitest.reloc.asm.Label;
import org.pitest.reloc.asm.MethodVisitor;
import org.pitest.reloc.asm.Opcodes;

public final class Mutants {
  private static final List<String> MUTATORS = List.of(
      "NEGATE_CONDITIONALS", "CONDITIONALS_BOUNDARY", "MATH", "VOID_METHOD_CALLS", "TRUE_RETURNS", "FALSE_RETURNS");
  private static final Set<String> IGNORED_METHODS = Set.of("toString", "hashCode", "close", "<clinit>");

  public static void main(String[] args) throws IOException {
    Set<String> lines = new HashSet<>(Files.readAllLines(Path.of(args[0])));
    List<String> jars = List.of(args).subList(4, args.length);
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) urls[i] = Path.of(jars.get(i)).toUri().toURL();
    ClassByteArraySource classes = new ClassloaderByteArraySource(new URLClassLoader(urls));
    GregorMutater mutater = new GregorMutater(
        classes, method -> !IGNORED_METHODS.contains(method.getName()), Mutator.fromStrings(MUTATORS));

    List<MutationDetails> candidates = new ArrayList<>();
    for (String name : classesWith(lines, jars)) {
      Set<Integer> reporting = reportingLines(classes.getBytes(name).orElseThrow());
      for (MutationDetails mutation : mutater.findMutations(ClassName.fromString(name))) {
        int line = mutation.getLineNumber();
        if (lines.contains(sourceOf(name) + ":" + line) && !reporting.contains(line)) candidates.add(mutation);
      }
    }
    System.err.println(candidates.size() + " candidate mutants");
    Collections.shuffle(candidates, new Random(Long.parseLong(args[1])));
    for (int i = 0; i < Integer.parseInt(args[2]); i++) {
      MutationDetails mutation = candidates.get(i);
      Path file = Path.of(args[3], Integer.toString(i), mutation.getClassName().asInternalName() + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, mutater.getMutation(mutation.getId()).getBytes());
      System.out.printf("%s.%s:%d %s%n", mutation.getClassName().getNameWithoutPackage(), mutation.getMethod(),
          mutation.getLineNumber(), mutation.getDescription().replaceAll("(\\w+/)+", ""));
    }
  }

  private static String sourceOf(String className) {
    return className.split("\\$")[0] + ".java";
  }

  private static List<String> classesWith(Set<String> lines, List<String> jars) throws IOException {
    Set<String> sources = new HashSet<>();
    for (String line : lines) sources.add(line.split(":")[0]);
    List<String> names = new ArrayList<>();
    for (String jar : jars) {
      try (JarFile file = new JarFile(jar)) {
        for (JarEntry entry : Collections.list(file.entries())) {
          String name = entry.getName().replaceFirst("\\.class$", "");
          if (!name.equals(entry.getName()) && sources.contains(sourceOf(name))) names.add(name);
        }
      }
    }
    Collections.sort(names);
    return names;
  }

  /** The lines that call a logger or a metrics class, which decide nothing. */
  private static Set<Integer> reportingLines(byte[] bytes) {
    Set<Integer> found = new HashSet<>();
    MethodVisitor calls = new MethodVisitor(Opcodes.ASM9) {
      private int line;

      @Override
      public void visitLineNumber(int number, Label start) {
        line = number;
      }

      @Override
      public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (owner.equals("org/slf4j/Logger") || owner.endsWith("Metrics")) found.add(line);
      }
    };
    new ClassReader(bytes).accept(new ClassVisitor(Opcodes.ASM9) {
      @Override
      public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        return calls;
      }
    }, 0);
    return found;
  }
}
