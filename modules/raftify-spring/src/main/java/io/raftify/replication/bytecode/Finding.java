package io.raftify.replication.bytecode;

import org.jspecify.annotations.NullMarked;

/**
 * Code that could make members differ.
 *
 * @param bean the class of a replicated bean that runs the code
 * @param text the place, the cause and what to write instead
 * @param basic whether the check of the bean's own packages found it. Only those fail a start with {@code check=fail}
 */
@NullMarked
public record Finding(Class<?> bean, String text, boolean basic) {

    /** A line of code, and the command or query that runs it. */
    public record Place(Class<?> bean, String line, String entry) {

        public Finding finding(String problem) {
            return new Finding(bean, line + " " + problem + " It runs in " + entry + ".", false);
        }
    }
}
