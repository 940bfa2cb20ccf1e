// Finds the entities that a request names more than once, which Kafka rejects one by one.
package org.kraftsim.engine.controller;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

final class Duplicates {
  private Duplicates() {}

  static <T> Set<T> in(Stream<T> keys) {
    Set<T> seen = new HashSet<>();
    Set<T> repeated = new LinkedHashSet<>();
    keys.forEachOrdered(key -> {
      if (!seen.add(key)) repeated.add(key);
    });
    return repeated;
  }
}
