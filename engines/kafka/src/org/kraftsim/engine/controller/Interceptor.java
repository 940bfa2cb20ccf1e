// Wraps a Kafka interface whose other methods differ between releases.
package org.kraftsim.engine.controller;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.kraftsim.engine.Reflection;

interface Interceptor {
  /** Handles one call of the wrapper. */
  Object intercept(Call call);

  /** A call that can be passed on to the wrapped object. */
  record Call(Object target, Method method, Object[] arguments) {
    String name() {
      return method.getName();
    }

    @SuppressWarnings("unchecked")
    <T> T argument(int index) {
      return (T) arguments[index];
    }

    Object proceed() {
      return Reflection.invoke(method, target, arguments);
    }
  }

  @SuppressWarnings("unchecked")
  static <T> T wrap(Class<? super T> type, T target, Interceptor interceptor) {
    return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
      Call call = new Call(target, method, arguments);
      return method.getDeclaringClass() == Object.class ? call.proceed() : interceptor.intercept(call);
    });
  }
}
