// Calls of the controller's API whose signatures differ between releases, including patch releases.
package org.kraftsim.engine.controller;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.controller.Controller;
import org.kraftsim.engine.Reflection;

final class ReleaseApi {
  private ReleaseApi() {}

  /** Newer releases take a last argument that says whether a broker forwarded the request, as simulated ones do. */
  @SuppressWarnings("unchecked")
  static <T> CompletableFuture<T> callForwarded(Controller controller, String name, Object... arguments) {
    Method method = Reflection.findMethod(Controller.class, name);
    Object[] all = Arrays.copyOf(arguments, method.getParameterCount());
    if (all.length > arguments.length) all[arguments.length] = true;
    return (CompletableFuture<T>) Reflection.invoke(method, controller, all);
  }
}
