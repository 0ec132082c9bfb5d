package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the original name of a renamed enum constant, record component or field of a value in the replicated state,
 * in command arguments or in results. On the class of a replicated bean, it declares the original name of the bean.
 * On a subtype of a sealed type, it declares the subtype's original simple name. On the sealed type itself, it names the subtype
 * that was the declared type before the sealed type replaced it.
 *
 * <pre>{@code
 * enum Status { OPEN, @Formerly("DONE") CLOSED }
 *
 * record Sale(String buyer, @Formerly("cents") long price) {}
 * }</pre>
 *
 * <p>The original name remains the serialized name, so versions from before and after the rename read each other's data.
 * Keep the annotation permanently, and leave its value unchanged if you rename again. For a field of the bean itself, use
 * {@link ReplicatedState#formerly()}.
 *
 * <p>An upcaster also sees the original name. Remote clients can use either name of a renamed bean. The data of a
 * {@code StreamedState} survives a rename of its bean, but cannot move to another bean.
 *
 * <p>A value can gain or lose a wrapper, which is a class with one field, without this annotation. That field may hold
 * a number, a string, a time, an enum, a collection, an array or another wrapper, but not a map. Its value is converted
 * as in any change of type, and the constructor must not change it. To replace {@code Money(int cents)} by
 * {@code Price(int amount)}, mark {@code amount} as formerly {@code cents}. A map in an argument or in the value of a
 * stored map can become a class whose fields are named like its keys.
 *
 * <p>When you wrap an argument, a result or a part of an event, change nothing else about it in that deployment. Otherwise, after a
 * rollback, the previous build cannot tell the wrapper from a map with one key, so it refuses the value.
 *
 * <p>Wherever you refer to the data of a renamed bean, as in {@code raftify.state.discard}, keep using the original name.
 *
 * <p>A wrapper converts in both directions, in the state and in arguments, results and events.
 */
@Target({ElementType.FIELD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Formerly {

    /** The name under which the data was first stored. */
    String value();
}
