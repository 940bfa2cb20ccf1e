// Reports which changed lines of Kafka a swarm executed, from JaCoCo's execution data:
//   java -cp JACOCO_JARS ChangedLines.java --data FILE --jar JAR... (--diff PATCH | --baseline JAR...)
// The exit code is 0 if a changed line was executed and 4 if none was. With 2, the last line describes the bad input.
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.tools.ExecFileLoader;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

public final class ChangedLines {
  private static final int BAD_INPUT = 2;
  private static final int NOTHING_EXECUTED = 4;

  private static final class BadInput extends Exception {
    private static final long serialVersionUID = 1;

    BadInput(String message) {
      super(message);
    }
  }

  /** The changed lines of each source file, by a name such as org/apache/kafka/raft/QuorumState.java. */
  private static final class Changes {
    final Map<String, SortedSet<Integer>> lines = new TreeMap<>();

    void add(String source, int line) {
      lines.computeIfAbsent(source, key -> new TreeSet<>()).add(line);
    }
  }

  /** The class files of a build, by their source file. */
  private record Build(Map<String, List<byte[]>> classes) {
    static Build read(List<String> jars) throws IOException {
      Map<String, List<byte[]>> classes = new TreeMap<>();
      for (String jar : jars) {
        try (ZipFile zip = new ZipFile(jar)) {
          for (ZipEntry entry : Collections.list(zip.entries())) {
            String name = entry.getName();
            if (!name.endsWith(".class") || name.startsWith("META-INF/")) continue;
            byte[] bytes = zip.getInputStream(entry).readAllBytes();
            String source =
                name.substring(0, name.lastIndexOf('/') + 1) + parse(bytes, ClassReader.SKIP_CODE).sourceFile;
            classes.computeIfAbsent(source, key -> new ArrayList<>()).add(bytes);
          }
        }
      }
      return new Build(classes);
    }

    List<byte[]> of(String source) {
      return classes.getOrDefault(source, List.of());
    }
  }

  private static ClassNode parse(byte[] bytes, int options) {
    ClassNode type = new ClassNode();
    new ClassReader(bytes).accept(type, options);
    return type;
  }

  /** Reads a unified diff. A removal without a replacement counts as a change of the line after it. */
  private static final class Diff {
    private static final Pattern FILE = Pattern.compile("\\+\\+\\+ .*?src/main/(?:java|scala)/([^\\t]+).*");
    private static final Pattern HUNK = Pattern.compile("@@ -\\d+(?:,(\\d+))? \\+(\\d+)(?:,(\\d+))? @@.*");

    static Changes read(Path path) throws IOException, BadInput {
      List<String> lines = text(Files.readAllBytes(path)).lines().toList();
      Changes changes = new Changes();
      String source = null;
      boolean hasHunks = false;
      for (int index = 0; index < lines.size(); index++) {
        String line = lines.get(index);
        Matcher file = FILE.matcher(line);
        if (line.startsWith("+++ ")) source = file.matches() ? file.group(1).strip() : null;
        Matcher hunk = HUNK.matcher(line);
        if (!hunk.matches()) continue;
        hasHunks = true;
        int oldLeft = count(hunk.group(1));
        int newLeft = count(hunk.group(3));
        int number = Integer.parseInt(hunk.group(2)) + (newLeft == 0 ? 1 : 0);
        while (oldLeft > 0 || newLeft > 0) {
          String body = ++index < lines.size() ? lines.get(index) : "the end of the file";
          char kind = body.isEmpty() ? ' ' : body.charAt(0);
          if (kind == '\\') continue; // "No newline at end of file"
          if (" +-".indexOf(kind) < 0) {
            throw new BadInput(path + ":" + (index + 1) + ": expected a line of a hunk, found: " + body);
          }
          if (kind != ' ' && source != null) changes.add(source, number);
          if (kind != '+') oldLeft--;
          if (kind != '-') newLeft--;
          if (kind != '-') number++;
        }
      }
      if (!hasHunks) throw new BadInput(path + ": expected a unified diff, found no line that begins with '@@'");
      return changes;
    }

    /** PowerShell redirects the output of git diff as UTF-16. */
    private static String text(byte[] bytes) {
      boolean isUtf16 = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe && (bytes[1] & 0xfe) == 0xfe;
      return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\ufeff", "");
    }

    private static int count(String digits) {
      return digits == null ? 1 : Integer.parseInt(digits);
    }
  }

  /** Finds changed lines by their instructions, so that lines which have only moved do not count. */
  private static final class Bytecode {
    private record Line(int number, StringBuilder code) {
      boolean hasCodeOf(Line other) {
        return code.compareTo(other.code) == 0;
      }
    }

    static Changes compare(Build before, Build after) {
      Changes changes = new Changes();
      after.classes().forEach((source, classes) -> {
        if (Arrays.deepEquals(classes.toArray(), before.of(source).toArray())) return;
        Map<String, List<Line>> old = methods(before.of(source));
        methods(classes).forEach((method, lines) -> {
          for (Line line : changed(old.getOrDefault(method, List.of()), lines)) changes.add(source, line.number());
        });
      });
      return changes;
    }

    /** The lines outside a longest common subsequence, and the line after each removal. */
    private static List<Line> changed(List<Line> old, List<Line> now) {
      int[][] common = new int[old.size() + 1][now.size() + 1];
      for (int i = old.size() - 1; i >= 0; i--) {
        for (int j = now.size() - 1; j >= 0; j--) {
          common[i][j] = old.get(i).hasCodeOf(now.get(j)) ? common[i + 1][j + 1] + 1
                                                          : Math.max(common[i + 1][j], common[i][j + 1]);
        }
      }
      List<Line> changed = new ArrayList<>();
      for (int i = 0, j = 0; j < now.size();) {
        if (i < old.size() && old.get(i).hasCodeOf(now.get(j))) {
          i++;
          j++;
          continue;
        }
        changed.add(now.get(j));
        if (i < old.size() && common[i + 1][j] >= common[i][j + 1]) {
          i++;
        } else {
          j++;
        }
      }
      return changed;
    }

    private static Map<String, List<Line>> methods(List<byte[]> classes) {
      Map<String, List<Line>> methods = new HashMap<>();
      for (byte[] bytes : classes) {
        ClassNode type = parse(bytes, ClassReader.SKIP_FRAMES);
        for (MethodNode method : type.methods) {
          String key = withoutCounters(type.name + "." + method.name + method.desc);
          List<Line> lines = methods.computeIfAbsent(key, name -> new ArrayList<>());
          for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof LineNumberNode line) {
              lines.add(new Line(line.line, new StringBuilder()));
            } else if (instruction.getOpcode() >= 0 && !lines.isEmpty()) {
              lines.get(lines.size() - 1).code().append(instruction.getOpcode() + operand(instruction, method) + ";");
            }
          }
        }
      }
      return methods;
    }

    private static String operand(AbstractInsnNode instruction, MethodNode method) {
      if (instruction instanceof FieldInsnNode field) return withoutCounters(field.owner + field.name);
      if (instruction instanceof MethodInsnNode call) return withoutCounters(call.owner + call.name + call.desc);
      if (instruction instanceof TypeInsnNode type) return withoutCounters(type.desc);
      if (instruction instanceof InvokeDynamicInsnNode call) return withoutCounters(Arrays.toString(call.bsmArgs));
      if (instruction instanceof LdcInsnNode constant) return " " + constant.cst;
      if (instruction instanceof IntInsnNode constant) return " " + constant.operand;
      if (instruction instanceof IincInsnNode increment) return " " + increment.incr;
      return instruction instanceof VarInsnNode variable ? " " + nameOf(variable, method) : "";
    }

    /** A new local variable renumbers the others. */
    private static String nameOf(VarInsnNode use, MethodNode method) {
      if (method.localVariables == null) return "";
      int position = method.instructions.indexOf(use);
      return method.localVariables.stream()
          .filter(local -> local.index == use.var && method.instructions.indexOf(local.start) <= position + 1)
          .filter(local -> position <= method.instructions.indexOf(local.end))
          .map(local -> local.name)
          .findFirst()
          .orElse("");
    }

    /** A new lambda or anonymous class renumbers the others. */
    private static String withoutCounters(String name) {
      return name.replaceAll("\\$\\d+", "\\$");
    }
  }

  public static void main(String[] args) {
    Map<String, List<String>> options = new HashMap<>();
    for (int i = 0; i + 1 < args.length; i += 2)
      options.computeIfAbsent(args[i], key -> new ArrayList<>()).add(args[i + 1]);
    try {
      ExecutionDataStore data = readData(new File(options.get("--data").get(0)));
      Build build = Build.read(options.get("--jar"));
      Changes changes = options.containsKey("--diff") ? Diff.read(Path.of(options.get("--diff").get(0)))
                                                      : Bytecode.compare(Build.read(options.get("--baseline")), build);
      System.exit(report(changes, build, data) > 0 ? 0 : NOTHING_EXECUTED);
    } catch (BadInput | IOException e) {
      System.out.println(e instanceof BadInput ? e.getMessage() : "cannot read a file: " + e);
      System.exit(BAD_INPUT);
    }
  }

  private static ExecutionDataStore readData(File file) throws BadInput {
    ExecFileLoader loader = new ExecFileLoader();
    try {
      loader.load(file);
    } catch (IOException e) {
      throw new BadInput(file + ": expected the output of 'swarm --coverage': " + e.getMessage());
    }
    if (loader.getExecutionDataStore().getContents().isEmpty()) throw new BadInput(file + " records no class of Kafka");
    return loader.getExecutionDataStore();
  }

  /** Returns the number of changed lines that were executed. */
  private static int report(Changes changes, Build build, ExecutionDataStore data) throws IOException, BadInput {
    int executed = 0;
    int total = 0;
    int absent = 0;
    for (Map.Entry<String, SortedSet<Integer>> change : changes.lines.entrySet()) {
      String source = change.getKey();
      System.out.println(source);
      if (build.of(source).isEmpty()) {
        System.out.println("  not in the jars of this build");
        absent++;
        continue;
      }
      Map<Integer, List<Integer>> byStatus = linesByStatus(source, change.getValue(), build, data);
      int whole = print("executed", byStatus.get(ICounter.FULLY_COVERED));
      int partly = print("partly executed", byStatus.get(ICounter.PARTLY_COVERED));
      int missed = print("not executed", byStatus.get(ICounter.NOT_COVERED));
      print("no code", byStatus.get(ICounter.EMPTY));
      executed += whole + partly;
      total += whole + partly + missed;
    }
    System.out.println(total == 0
            ? "No changed line has code in these jars."
            : "The swarm executed " + executed + " of " + total + " changed lines that have code.");
    if (absent > 0) System.out.println(absent + " of the changed files are not in the jars. Were the jars rebuilt?");
    if (changes.lines.isEmpty()) System.out.println("No class under src/main has changed. Were the jars rebuilt?");
    return executed;
  }

  private static Map<Integer, List<Integer>> linesByStatus(
      String source, SortedSet<Integer> lines, Build build, ExecutionDataStore data) throws IOException, BadInput {
    CoverageBuilder coverage = new CoverageBuilder();
    Analyzer analyzer = new Analyzer(data, coverage);
    for (byte[] bytes : build.of(source)) analyzer.analyzeClass(bytes, source);
    for (IClassCoverage type : coverage.getNoMatchClasses()) {
      throw new BadInput("the swarm ran another build of " + type.getName() + "; run it with the same --kafka-home");
    }
    ISourceFileCoverage file = coverage.getSourceFiles().stream().findFirst().orElse(null);
    Map<Integer, List<Integer>> byStatus = new HashMap<>();
    for (int line : lines) {
      int status = file == null ? ICounter.EMPTY : file.getLine(line).getStatus();
      byStatus.computeIfAbsent(status, key -> new ArrayList<>()).add(line);
    }
    return byStatus;
  }

  /** Prints ascending line numbers as ranges, and returns how many there are. {@code lines} may be null. */
  private static int print(String label, List<Integer> lines) {
    if (lines == null) return 0;
    List<String> ranges = new ArrayList<>();
    for (int first = 0, last = 0; first < lines.size(); first = ++last) {
      while (last + 1 < lines.size() && lines.get(last + 1) == lines.get(last) + 1) last++;
      ranges.add(first == last ? lines.get(first).toString() : lines.get(first) + "-" + lines.get(last));
    }
    System.out.printf("  %-16s %s%n", label, String.join(", ", ranges));
    return lines.size();
  }
}
