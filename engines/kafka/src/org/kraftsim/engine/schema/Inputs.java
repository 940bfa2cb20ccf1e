// Records which requests, fields and topic settings a run has varied.
package org.kraftsim.engine.schema;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;

/** An input is varied once it has had two values. Each name is reported at most twice in a run. */
public final class Inputs {
  private static final Object VARIED = new Object();
  private static final Map<String, Object> FIRST_VALUES = new HashMap<>();
  private static final List<String> DECLARED = new ArrayList<>();
  private static final List<String> NEWLY_VARIED = new ArrayList<>();

  private Inputs() {}

  /** Begins a run. */
  public static void reset() {
    FIRST_VALUES.clear();
    DECLARED.clear();
    NEWLY_VARIED.clear();
  }

  /** Returns whether the name is new. */
  static boolean declare(String name) {
    if (FIRST_VALUES.containsKey(name)) return false;
    FIRST_VALUES.put(name, null);
    return DECLARED.add(name);
  }

  static void note(String name, Object value) {
    declare(name);
    Object first = FIRST_VALUES.putIfAbsent(name, Optional.ofNullable(value));
    if (first == null || first == VARIED || first.equals(Optional.ofNullable(value))) return;
    FIRST_VALUES.put(name, VARIED);
    NEWLY_VARIED.add(name);
  }

  /** For an input that is varied by occurring at all. */
  static void use(String name) {
    note(name, false);
    note(name, true);
  }

  public static void report(Effects effects) {
    for (List<String> names : List.of(DECLARED, NEWLY_VARIED)) {
      if (names.isEmpty()) continue;
      effects.begin(Effect.INPUTS).bool(names == NEWLY_VARIED).i32(names.size());
      names.forEach(effects::string);
      effects.end();
      names.clear();
    }
  }
}
