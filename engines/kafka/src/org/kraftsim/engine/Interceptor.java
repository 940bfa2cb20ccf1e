// Wraps a Kafka interface whose other methods differ between releases.
package org.kraftsim.engine;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

public interface Interceptor {
  /** Handles one call of the wrapper. */
  Object intercept(Call call);

  /** A call that can be passed on to the wrapped object. */
  record Call(Object target, Method method, Object[] arguments) {
    public String name() {
      return method.getName();
    }

    @SuppressWarnings("unchecked")
    public <T> T argument(int index) {
      return (T) arguments[index];
    }

    @SuppressWarnings("deprecation") // only isAccessible tells whether the check is already suppressed
    public Object proceed() {
      if (!method.isAccessible()) method.setAccessible(true); // or every call would walk the stack to check access
      return Reflection.invoke(method, target, arguments);
    }
  }

  /** {@code target} may be null if the interceptor never proceeds. */
  @SuppressWarnings("unchecked")
  static <T> T wrap(Class<? super T> type, Object target, Interceptor interceptor) {
    return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
      Call call = new Call(target == null ? interceptor : target, method, arguments);
      return method.getDeclaringClass() == Object.class ? call.proceed() : interceptor.intercept(call);
    });
  }
}
