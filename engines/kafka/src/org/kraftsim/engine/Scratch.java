// The directory in which Kafka's classes keep their files. Only topic logs are read again after a crash.
package org.kraftsim.engine;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;

/** A process holds a lock on its directory, so that others can delete the directory after it has been killed. */
public final class Scratch {
  private static final String PREFIX = "kraftsim-engine-";
  private static final String LOCK_FILE = "lock";
  private static final long MIN_SHARED_MEMORY_BYTES = 1L << 30;
  private static final long TIME_TO_LOCK_MS = TimeUnit.MINUTES.toMillis(1);

  private static Path root;
  private static Process cleaner;
  private static FileChannel lock; // keeps the lock from being released by the garbage collector

  private Scratch() {}

  /** Returns an empty directory for the node. */
  static Path emptyDirectory(int node) {
    try {
      if (root == null) create();
      Path directory = root.resolve("node-" + node);
      Utils.delete(directory.toFile());
      return Files.createDirectories(directory.resolve("__cluster_metadata-0"));
    } catch (IOException e) {
      throw new HostException("cannot create a scratch directory", e);
    }
  }

  /** Where a broker that has started in this process keeps its topic logs. */
  public static Path topicDirectory(int node) {
    return root.resolve("topics-" + node);
  }

  /** Removes the part of a path that differs between processes. */
  static String withoutRoot(String text) {
    return root == null ? text : text.replace(root.toString(), "");
  }

  static void delete() {
    try {
      if (root != null) Utils.delete(root.toFile());
      if (cleaner != null) cleaner.destroy();
    } catch (IOException e) {
      System.err.println("Kafka engine: cannot delete " + root + ": " + e);
    }
  }

  /** Prefers shared memory, because Kafka syncs after every append. */
  private static void create() throws IOException {
    File memory = new File("/dev/shm");
    boolean fits = memory.canWrite() && memory.getUsableSpace() >= MIN_SHARED_MEMORY_BYTES;
    Path parent = fits ? memory.toPath() : Path.of(System.getProperty("java.io.tmpdir"));
    try (var others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      others.forEach(Scratch::deleteIfAbandoned);
    }
    root = Files.createTempDirectory(parent, PREFIX);
    lock = FileChannel.open(root.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    lock.lock();
    for (String library : List.of("org.xerial.snappy.tempdir", "ZstdTempFolder")) {
      System.setProperty(library, root.toString());
    }
    startCleaner();
  }

  /** The shell waits for the end of its input. It has its own session, so it survives a SIGKILL of the process group. */
  private static void startCleaner() {
    ProcessBuilder shell = new ProcessBuilder("setsid", "sh", "-c", "read -r line; rm -rf -- \"$0\"", root.toString());
    try {
      cleaner = shell.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    } catch (IOException e) {
      // Without setsid, the next engine deletes the directory of a killed one.
    }
  }

  private static void deleteIfAbandoned(Path directory) {
    Path file = directory.resolve(LOCK_FILE);
    if (System.currentTimeMillis() - file.toFile().lastModified() < TIME_TO_LOCK_MS) return;
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      if (channel.tryLock() != null) Utils.delete(directory.toFile());
    } catch (IOException e) {
      // It belongs to another user, or another process is deleting it.
    }
  }
}
