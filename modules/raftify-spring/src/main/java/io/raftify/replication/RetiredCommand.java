package io.raftify.replication;

/**
 * Declared as a bean, says that a command was removed from the application on purpose. The bean is required if the name has
 * pending timers or effects. In that case, a build that lacks both the command
 * and this bean parks instead of restoring a snapshot in which the command was applied. Otherwise the bean is optional.
 *
 * <p>Remove a command's method only when no entry of it can be left in any member's log: after every member has written
 * snapshots since its last call. An entry of a retired command parks the member like any other that it does not know.
 *
 * @param command the command's name
 */
public record RetiredCommand(String command) {}
