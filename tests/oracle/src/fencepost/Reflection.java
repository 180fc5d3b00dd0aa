package fencepost;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** What differs between the versions of Kafka: signatures that moved, fields and messages that are younger. */
public final class Reflection {
    private Reflection() {
    }

    /** A message of Kafka's protocol by its name, without the fields that this version does not have. */
    public static Object message(String name, Map<String, Object> fields) {
        try {
            Object message = Class.forName("org.apache.kafka.common.message." + name).getConstructor().newInstance();
            for (Map.Entry<String, Object> field : fields.entrySet()) {
                String key = field.getKey();
                set(message, "set" + Character.toUpperCase(key.charAt(0)) + key.substring(1), field.getValue());
            }
            return message;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(name, e);
        }
    }

    /** A class that has moved between packages of org.apache.kafka. A class that was renamed is written "Old|New". */
    public static Class<?> type(String names, String... packages) {
        for (String name : names.split("\\|")) {
            for (String each : packages) {
                Class<?> found = Class.forName(Reflection.class.getModule(), "org.apache.kafka." + each + "." + name);
                if (found != null) return found;
            }
        }
        throw new AssertionError("this version of Kafka has no " + names);
    }

    /** Implements an interface whose signatures differ between versions. */
    public static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Calls a setter if there is one. */
    public static boolean set(Object target, String setter, Object value) {
        for (Method method : target.getClass().getMethods()) {
            if (method.getName().equals(setter) && method.getParameterCount() == 1) {
                call(target, method, value);
                return true;
            }
        }
        return false;
    }

    /** Calls the method of that name. Parameters that were added since, all of them boolean so far, are false. */
    public static Object call(Object target, String name, Object... arguments) {
        for (Method method : target.getClass().getMethods()) {
            if (!method.getName().equals(name) || method.isBridge()) continue;
            List<Object> all = new ArrayList<>(List.of(arguments));
            while (all.size() < method.getParameterCount()) all.add(false);
            return call(target, method, all.toArray());
        }
        throw new IllegalStateException("this version of Kafka has no " + name);
    }

    private static Object call(Object target, Method method, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method.toString(), e);
        }
    }

    /** By the first constructor, each parameter being the first of `parts` that fits it. */
    public static <T> T construct(Class<T> type, Object... parts) {
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        Object[] arguments = new Object[constructor.getParameterCount()];
        for (int i = 0; i < arguments.length; i++) {
            Class<?> wanted = constructor.getParameterTypes()[i];
            for (Object part : parts) {
                boolean fits = wanted.isInstance(part) || wanted == int.class && part instanceof Integer;
                if (arguments[i] == null && fits) arguments[i] = part;
            }
        }
        try {
            return type.cast(constructor.newInstance(arguments));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(constructor.toString(), e);
        }
    }

    /**
     * By the longest constructor whose parameters can all be given, each part once and in its order; what a
     * constructor does not want is left out. A number fits every numeric parameter, and a class stands for null of that
     * type.
     */
    public static <T> T build(Class<T> type, Object... parts) {
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        Arrays.sort(constructors, Comparator.comparing(each -> -each.getParameterCount()));
        for (Constructor<?> constructor : constructors) {
            Object[] arguments = matching(constructor.getParameterTypes(), parts);
            if (arguments == null) continue;
            constructor.setAccessible(true);
            try {
                return type.cast(constructor.newInstance(arguments));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(constructor.toString(), e);
            }
        }
        throw new IllegalStateException("this version of Kafka makes " + type + " of something else");
    }

    private static Object[] matching(Class<?>[] wanted, Object[] parts) {
        Object[] arguments = new Object[wanted.length];
        boolean[] used = new boolean[parts.length];
        for (int i = 0; i < wanted.length; i++) {
            int at = 0;
            while (at < parts.length && (used[at] || !fits(wanted[i], parts[at]))) at++;
            if (at == parts.length) return null;
            used[at] = true;
            arguments[i] = parts[at] instanceof Class ? null : converted(wanted[i], parts[at]);
        }
        return arguments;
    }

    private static boolean fits(Class<?> wanted, Object part) {
        if (part instanceof Class) return wanted == part;
        if (wanted == boolean.class) return part instanceof Boolean;
        return wanted.isPrimitive() ? part instanceof Number : wanted.isInstance(part);
    }

    private static Object converted(Class<?> wanted, Object part) {
        if (!(part instanceof Number number)) return part;
        if (wanted == long.class) return number.longValue();
        if (wanted == short.class) return number.shortValue();
        return wanted == double.class ? (Object) number.doubleValue() : number.intValue();
    }

    /** The result of the only static method that returns such a thing; its parameters are false. */
    public static <T> T produced(Class<?> by, Class<T> type) {
        for (Method method : by.getDeclaredMethods()) {
            if (Modifier.isStatic(method.getModifiers()) && method.getReturnType() == type && !method.isSynthetic()) {
                Object[] arguments = new Object[method.getParameterCount()];
                Arrays.fill(arguments, false);
                return type.cast(call(null, method, arguments));
            }
        }
        throw new IllegalStateException(by + " makes no " + type);
    }

    /** Puts something else into a private field. */
    public static void replace(Object target, String name, Object value) {
        try {
            Field field = target.getClass().getDeclaredField(name);
            field.setAccessible(true);
            field.set(target, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(name, e);
        }
    }

    /** A field's value, private or not; null if this version does not have it. */
    public static Object field(Object target, Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(target);
        } catch (NoSuchFieldException e) {
            return null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(name, e);
        }
    }
}
