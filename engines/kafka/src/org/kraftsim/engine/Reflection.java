// Access to private members of Kafka's classes, and to members that only some releases have.
package org.kraftsim.engine;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A missing or inaccessible member is a {@link HostException}: the engine does not support that Kafka build. */
public final class Reflection {
  /** The members of one class that have been looked up. A search costs more than most steps of a node. */
  private record Members(Map<String, Field> fields, Map<String, Method> methods) {}

  private static final ClassValue<Members> MEMBERS = new ClassValue<>() {
    @Override
    protected Members computeValue(Class<?> type) {
      return new Members(new HashMap<>(), new HashMap<>());
    }
  };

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

  /** Like {@link #findClass}, for a class that the engine needs. */
  public static Class<?> requireClass(String... names) {
    Class<?> type = findClass(names);
    if (type == null) throw new HostException("expected the class " + String.join(" or ", names) + " in the jars");
    return type;
  }

  /** Calls the public constructor with the most parameters, with arguments as {@link #argumentsFor} chooses them. */
  public static Object construct(Class<?> type, Object... candidates) {
    Constructor<?> constructor =
        Arrays.stream(type.getConstructors()).max(Comparator.comparing(Constructor::getParameterCount)).orElseThrow();
    try {
      return constructor.newInstance(argumentsFor(constructor, candidates));
    } catch (ReflectiveOperationException e) {
      throw new HostException("cannot call " + constructor, e);
    }
  }

  /**
   * Gives each parameter the first unused candidate of its type, so that one list serves the signatures of all
   * releases. A candidate that is a {@link ByType} stands for any interface that no other candidate implements.
   */
  public static Object[] argumentsFor(Executable executable, Object... candidates) {
    List<Object> unused = new ArrayList<>(List.of(candidates));
    Class<?>[] types = executable.getParameterTypes();
    Object[] arguments = new Object[types.length];
    for (int i = 0; i < types.length; i++) {
      Class<?> type = MethodType.methodType(types[i]).wrap().returnType();
      Optional<Object> match = unused.stream().filter(type::isInstance).findFirst();
      if (match.isEmpty() && type.isInterface()) match = unused.stream().filter(ByType.class ::isInstance).findFirst();
      Object chosen = match.orElseThrow(() -> new HostException("no argument of " + type + " for " + executable));
      unused.remove(chosen);
      arguments[i] = chosen instanceof ByType proxy ? Interceptor.wrap(type, null, proxy.interceptor()) : chosen;
    }
    return arguments;
  }

  /** The implementation of an interface whose name differs between releases. */
  public record ByType(Interceptor interceptor) {}

  public static Field field(Class<?> type, String name) {
    return MEMBERS.get(type).fields().computeIfAbsent(name, unknown -> searchField(type, name));
  }

  private static Field searchField(Class<?> type, String name) {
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
    return MEMBERS.get(type).methods().computeIfAbsent(name, unknown -> searchMethod(type, name));
  }

  private static Method searchMethod(Class<?> type, String name) {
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
