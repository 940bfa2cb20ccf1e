// Access to private members of Kafka's classes, and to members that only some releases have.
package org.kraftsim.engine;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/** A missing or inaccessible member is a {@link HostException}: the engine does not support that Kafka build. */
public final class Reflection {
  private Reflection() {}

  /** Returns the first of these classes that the jars contain, or null. */
  public static Class<?> findClass(String... names) {
    for (String name : names) {
      try {
        return Class.forName(name, false, Reflection.class.getClassLoader());
      } catch (ClassNotFoundException e) {
        continue;
      }
    }
    return null;
  }

  public static Field field(Class<?> type, String name) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if (!field.getName().equals(name)) continue;
        field.setAccessible(true);
        return field;
      }
    }
    throw new HostException("expected the field " + name + " in " + type.getName());
  }

  public static Object get(Object owner, String name) {
    return get(owner, field(owner.getClass(), name));
  }

  public static Object get(Object owner, Field field) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new HostException("cannot read " + field, e);
    }
  }

  public static void set(Object owner, String name, Object value) {
    Field field = field(owner.getClass(), name);
    try {
      field.set(owner, value);
    } catch (IllegalAccessException | IllegalArgumentException e) {
      throw new HostException("cannot write " + field, e);
    }
  }

  /** Returns the method with this name, or null. Of several overloads it returns the one with the most parameters. */
  public static Method findMethod(Class<?> type, String name) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      Method found = null;
      for (Method method : owner.getDeclaredMethods()) {
        if (!method.getName().equals(name) || method.isBridge()) continue;
        if (found == null || method.getParameterCount() > found.getParameterCount()) found = method;
      }
      if (found != null) {
        found.setAccessible(true);
        return found;
      }
    }
    return null;
  }

  /** Calls the method of {@code owner} that {@link #findMethod} finds. */
  public static Object call(Object owner, String name, Object... arguments) {
    Method method = findMethod(owner.getClass(), name);
    if (method == null) throw new HostException("expected the method " + name + " in " + owner.getClass().getName());
    return invoke(method, owner, arguments);
  }

  /** Calls a method and lets its unchecked exceptions through. */
  public static Object invoke(Method method, Object owner, Object... arguments) {
    try {
      return method.invoke(owner, arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof RuntimeException exception) throw exception;
      if (e.getCause() instanceof Error error) throw error;
      throw new IllegalStateException(e.getCause());
    } catch (IllegalAccessException | IllegalArgumentException e) {
      throw new HostException("cannot call " + method, e);
    }
  }
}
