package io.raftify.replication.undo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a method of a {@link Watcher} that runs instead of the collection's method with the same name and parameters. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface Replaces {}
