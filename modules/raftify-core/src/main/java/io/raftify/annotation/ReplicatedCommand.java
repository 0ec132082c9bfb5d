package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a singleton bean as a command: a call goes through the replicated log and runs on every member, in
 * the same order everywhere, and its value or exception comes back to the caller.
 *
 * <p>The method must be deterministic: given the bean's state and the arguments, it does the same on every member. It
 * must not read the clock, draw random numbers, do I/O or start threads; a {@link CommandContext} parameter gives it time
 * and randomness that are the same everywhere. A command that is called while another command is being applied runs
 * inline, as part of it.
 *
 * <p>An exception leaves behind what the method had changed before, alike on every member, as with any Java method: check
 * first, then change; or declare the command {@link #atomic()}.
 *
 * <p>A caller learns one of four things: the method's value; the business exception it threw, with type and message;
 * {@code io.raftify.node.ProposalRejectedException}, the command was surely not applied and may be called again; or
 * {@code io.raftify.node.OutcomeUnknownException}, it may have been applied, now or later, and its {@code resolve()} says
 * which. A command is applied once, however often the library sends it.
 *
 * <p>The method may return a value, nothing, or a promise of a value: a {@code CompletableFuture}, or, with Reactor on
 * the class path, a {@code Mono} or another single-value type that Spring's {@code ReactiveAdapterRegistry} knows. Its
 * caller then does not wait. A reactive result submits the command once per subscription. What the method itself returns must
 * complete synchronously.
 *
 * <p>An argument or a result is sent as an object graph, instead of a tree, if it contains one of these:
 *
 * <ul>
 *   <li>A cycle, a long chain of references, a map with records or classes as its keys, a class that no constructor can
 *       rebuild from its fields, or a class whose {@code equals} or {@code writeObject} uses transient fields. The
 *       graph includes transient fields, and an upcaster cannot edit it.
 *   <li>A constant without {@code equals}, or a field that ignores the case of its keys. The graph leaves transient
 *       fields out, and an upcaster cannot edit it.
 *   <li>Only a comparator, or a sorted or enum collection in a {@code Map} or {@code Set} field of a class. The graph
 *       leaves transient fields out. An upcaster can edit it, but the collection then stops sorting what is added to
 *       it.
 * </ul>
 *
 * <p>With {@code raftify.proposal.send-transient-fields=true}, every graph of an argument includes transient fields, and an upcaster
 * cannot edit it. Nor can it edit the graph of a command that exceeds about half of {@code raftify.proposal.max-size}.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ReplicatedCommand {

    /**
     * The command's name in the log, unique in the application, for example {@code "inventory.reserve"}. It is part of
     * the persistent format: entries written under this name are replayed by it, so it must not change once written.
     */
    String value();

    /**
     * The version of the command's parameters. An edited body, a new nullable field or a change from {@code int} to {@code long}
     * needs no new one. Increment it, and add an upcaster, if the new build cannot read old calls with the same meaning, or if a call
     * must never run on older code. Calls of a new version are rejected until a majority of the voters has it.
     */
    int version() default 1;

    /**
     * Time by which the caller learns the command's fate, such as {@code "500ms"}, {@code "5s"} or {@code "PT1M"}; may
     * have placeholders. Empty means {@code raftify.proposal.timeout}.
     */
    String timeout() default "";

    /**
     * Whether an exception puts back everything that the command had changed. For that the heap state that it can reach is
     * copied before the command, which takes time in proportion to its size, on every member. A command that is called by
     * another command is part of that one, whose declaration counts. It may be changed at any time: entries in the log keep what they
     * were proposed with. The property {@code raftify.proposal.atomic=true} makes every command atomic.
     *
     * <p>Inside another command, this one keeps its changes unless the outer command is atomic and the exception leaves it. The start
     * gives {@linkplain Deterministic.Kind#ATOMIC advice} about such calls.
     *
     * <p>The member copies the command's own bean, the beans that the command uses through fields, and any bean that
     * declares a mutable type which the command can reach. If the command uses a mutable field that is not replicated,
     * the member also copies every {@code StreamedState}. It copies all beans if the command uses an
     * {@code ObjectProvider}, a lazy bean, Spring events, a proxy with other advice, reflection, a global variable of a
     * mutable type, more than 256 mutable types, or a custom codec. It assumes that comparators, clocks, loggers, meters, static
     * initializers and Java agents do not change the state.
     */
    boolean atomic() default false;
}
