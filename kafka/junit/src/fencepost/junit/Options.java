package fencepost.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.util.Optional;

/**
 * Reads the elements of either annotation by name. An element that the annotation lacks is empty or zero.
 *
 * @param ofClass the {@link FencepostCluster} around a {@link FencepostTest}, if there is one
 */
record Options(Annotation own, Optional<Annotation> ofClass) {
  boolean isOfClass() {
    return own instanceof FencepostCluster;
  }

  /** Such as "@FencepostTest". */
  String name() {
    return "@" + own.annotationType().getSimpleName();
  }

  String text(String element) {
    return valueOf(own, element, String.class).orElse("");
  }

  String[] texts(String element) {
    return valueOf(own, element, String[].class).orElse(new String[0]);
  }

  long number(String element) {
    return valueOf(own, element, Number.class).map(Number::longValue).orElse(0L);
  }

  boolean flag(String element) {
    return valueOf(own, element, Boolean.class).orElse(false);
  }

  /** Returns an array that describes what the whole class needs. A method's empty array gives that of its class. */
  <T> T surroundings(String element, Class<T> type) {
    T ownValue = valueOf(own, element, type).orElseThrow();
    if (Array.getLength(ownValue) > 0) return ownValue;
    return ofClass.flatMap(around -> valueOf(around, element, type)).orElse(ownValue);
  }

  /** An element of another type counts as missing, because `topics` has a different meaning in each annotation. */
  private static <T> Optional<T> valueOf(Annotation annotation, String element, Class<T> type) {
    try {
      return Optional.of(annotation.annotationType().getMethod(element).invoke(annotation))
          .filter(type::isInstance)
          .map(type::cast);
    } catch (NoSuchMethodException missing) {
      return Optional.empty();
    } catch (ReflectiveOperationException error) {
      throw new PlayException("The element " + element + " of " + annotation + " cannot be read", error);
    }
  }
}
