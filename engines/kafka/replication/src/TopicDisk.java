// The directory of a broker's topic logs, and the writes to their segments that a power loss can discard.
package org.kraftsim.engine.replication;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.Scratch;

/**
 * The list of writes is a file beside the logs, so that it reaches the next process even in another release's JVM.
 * Checkpoints, which Kafka syncs, and indexes, which it rebuilds, survive a power loss unchanged.
 */
final class TopicDisk {
  /** The sizes that one segment file has had since it was last synced, by time. The first is on the disk. */
  static final class Writes {
    private final TreeMap<Long, Long> sizes = new TreeMap<>();

    Writes(long syncedSize) {
      sync(syncedSize);
    }

    long syncedSize() {
      return sizes.firstEntry().getValue();
    }

    void sync(long size) {
      sizes.clear();
      sizes.put(Long.MIN_VALUE, size);
    }

    void resize(long now, long size) {
      if (size < sizes.lastEntry().getValue()) sizes.replaceAll((time, earlier) -> Math.min(earlier, size));
      sizes.put(Math.max(now, sizes.lastKey()), size);
    }
  }

  private final Path root;
  private final Map<String, Writes> files = new TreeMap<>(); // by their path below the root

  /** Takes over the directory of the previous process, or formats a new one if {@code previous} is empty. */
  TopicDisk(NodeConfig node, String previous) throws IOException {
    root = Scratch.topicDirectory(node.id());
    if (!root.toString().equals(previous)) Utils.delete(root.toFile());
    if (previous.isEmpty()) {
      Files.writeString(Files.createDirectories(logDirectory()).resolve("meta.properties"),
          "version=1\ncluster.id=" + node.clusterId() + "\nnode.id=" + node.id()
              + "\ndirectory.id=" + node.directoryId());
      return;
    }
    Files.move(Path.of(previous), root);
    for (String line : Files.readAllLines(listing())) {
      String[] words = line.split(" ");
      files.computeIfAbsent(words[0], file -> new Writes(0)).sizes.put(Long.valueOf(words[1]), Long.valueOf(words[2]));
    }
  }

  Path root() {
    return root;
  }

  Path logDirectory() {
    return root.resolve("logs");
  }

  /** Discards the unsynced writes after that time, or with {@code random} only those after an arbitrary byte. */
  void losePower(long since, Optional<Random> random) throws IOException {
    for (var entry : files.entrySet()) {
      Path file = root.resolve(entry.getKey());
      long written = entry.getValue().sizes.lastEntry().getValue();
      long kept = entry.getValue().sizes.floorEntry(since).getValue();
      if (kept == written || !Files.exists(file)) continue;
      if (random.isPresent()) kept += Math.floorMod(random.get().nextLong(), written - kept);
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(kept);
      }
    }
    files.clear();
  }

  /** A segment that is not listed was on the disk when the machine started. */
  Writes writesTo(File segment, long size) {
    return files.computeIfAbsent(root.relativize(segment.toPath()).toString(), file -> new Writes(size));
  }

  void save() throws IOException {
    StringBuilder text = new StringBuilder();
    files.forEach(
        (file, writes) -> writes.sizes.forEach((time, size) -> text.append(file + " " + time + " " + size + "\n")));
    Files.writeString(listing(), text);
  }

  private Path listing() {
    return root.resolve("unsynced");
  }
}
