// The random number generators of one incarnation of a node that are used after its start.
package org.kraftsim.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Keeps every generator that it creates, in order, so that one request reseeds them all. */
public final class RandomStreams {
  private final List<Random> streams = new ArrayList<>();

  public Random create(long seed) {
    Random stream = new Random(seed);
    streams.add(stream);
    return stream;
  }

  void reseed(long seed) {
    SplittableRandom seeds = new SplittableRandom(seed);
    for (Random stream : streams) stream.setSeed(seeds.nextLong());
  }
}
