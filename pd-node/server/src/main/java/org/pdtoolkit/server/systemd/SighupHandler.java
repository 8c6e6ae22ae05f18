package org.pdtoolkit.server.systemd;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** Installs a SIGHUP handler. */
final class SighupHandler {
    private SighupHandler() {}

    /**
     * Runs an action on each SIGHUP, which would otherwise terminate the process. Uses reflection,
     * because naming {@code sun.misc.Signal} causes a compiler warning that cannot be suppressed.
     *
     * @throws ReflectiveOperationException if this JVM lacks that class
     */
    static void handle(Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        InvocationHandler onCall =
                (self, method, arguments) ->
                        switch (method.getName()) {
                            case "handle" -> {
                                action.run();
                                yield null;
                            }
                            case "equals" -> self == arguments[0];
                            case "hashCode" -> System.identityHashCode(self);
                            default -> "on SIGHUP";
                        };
        Object proxy =
                Proxy.newProxyInstance(
                        SighupHandler.class.getClassLoader(), new Class<?>[] {handler}, onCall);
        signal.getMethod("handle", signal, handler)
                .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), proxy);
    }
}
