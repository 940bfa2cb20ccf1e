// Binds SLF4J 1.7 to the engine's logger. SLF4J looks for this class by name and uses the first on the class path.
package org.slf4j.impl;

import org.kraftsim.engine.EffectLogger;
import org.slf4j.ILoggerFactory;

public final class StaticLoggerBinder {
  private static final StaticLoggerBinder SINGLETON = new StaticLoggerBinder();

  private StaticLoggerBinder() {}

  public static StaticLoggerBinder getSingleton() {
    return SINGLETON;
  }

  public ILoggerFactory getLoggerFactory() {
    return EffectLogger::new;
  }

  public String getLoggerFactoryClassStr() {
    return EffectLogger.class.getName();
  }
}
