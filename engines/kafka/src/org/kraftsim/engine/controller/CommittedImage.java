// Produces the contents of snapshots from Kafka's own MetadataImage.
package org.kraftsim.engine.controller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.common.metadata.AbortTransactionRecord;
import org.apache.kafka.common.metadata.BeginTransactionRecord;
import org.apache.kafka.common.metadata.EndTransactionRecord;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.image.writer.RecordListWriter;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.kraftsim.engine.HostException;

/** Replays committed batches only when a snapshot is requested, because most runs never request one. */
final class CommittedImage {
  private static final int RECORDS_PER_BATCH = 1024; // as in SnapshotEmitter

  private record Change(long endOffset, List<ApiMessage> records) {}

  private final Queue<Change> unapplied = new ArrayDeque<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private long imageEnd;

  void commit(List<Batch<ApiMessageAndVersion>> batches) {
    for (Batch<ApiMessageAndVersion> batch : batches) add(batch.lastOffset() + 1, List.of(batch));
  }

  void load(long endOffset, List<Batch<ApiMessageAndVersion>> snapshot) {
    unapplied.clear();
    image = MetadataImage.EMPTY;
    imageEnd = endOffset;
    add(endOffset, snapshot);
  }

  List<List<ApiMessageAndVersion>> snapshotBatches(long endOffset) {
    if (endOffset < imageEnd) {
      throw new HostException("a snapshot at offset " + endOffset + " was requested after one at " + imageEnd);
    }
    while (!unapplied.isEmpty() && unapplied.peek().endOffset() <= endOffset) {
      MetadataDelta delta = ReleaseApi.newDelta(image);
      unapplied.remove().records().forEach(delta::replay);
      image = delta.apply(MetadataProvenance.EMPTY);
    }
    imageEnd = endOffset;
    RecordListWriter writer = new RecordListWriter();
    image.write(writer, new ImageWriterOptions.Builder(image).build());
    List<ApiMessageAndVersion> records = writer.records();
    List<List<ApiMessageAndVersion>> batches = new ArrayList<>();
    for (int first = 0; first < records.size(); first += RECORDS_PER_BATCH) {
      batches.add(records.subList(first, Math.min(records.size(), first + RECORDS_PER_BATCH)));
    }
    return batches;
  }

  private void add(long endOffset, List<Batch<ApiMessageAndVersion>> batches) {
    List<ApiMessage> records = new ArrayList<>();
    for (Batch<ApiMessageAndVersion> batch : batches) {
      for (ApiMessageAndVersion record : batch.records()) {
        if (changesImage(record.message())) records.add(record.message());
      }
    }
    if (!records.isEmpty()) unapplied.add(new Change(endOffset, records));
  }

  /** Without ZooKeeper migration the only transaction is the bootstrap, which is one batch and cannot be aborted. */
  private static boolean changesImage(ApiMessage record) {
    if (record instanceof AbortTransactionRecord) throw new HostException("aborted transactions are not supported");
    return !(record instanceof NoOpRecord || record instanceof BeginTransactionRecord
        || record instanceof EndTransactionRecord);
  }
}
