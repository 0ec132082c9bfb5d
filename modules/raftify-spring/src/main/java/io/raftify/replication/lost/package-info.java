/**
 * Watches the copies that queries and commands return, and reports a change that never reaches a command.
 *
 * <p>The warning comes about 2 s after the last change, at the end of a test, or at shutdown. While the calling method still runs, it has
 * 30 s to save the copy. Each place is reported once, and again only for another field. The watch warns if the caller:
 *
 * <ul>
 *   <li>changes an entity at any depth, or adds to or removes from a collection in it;
 *   <li>rotates a queue in an entity;
 *   <li>changes the copy again after it has saved it;
 *   <li>changes a new object after a command has stored it, except in a field that the command changed too, such as a generated id;
 *   <li>passes a copy to a command that changes it and does not store it;
 *   <li>passes the new value only to a command that writes other fields, such as an index;
 *   <li>adds to a returned collection or map, or removes from a returned map, if the state has one with such elements.
 * </ul>
 *
 * <p>It does not warn if the caller:
 *
 * <ul>
 *   <li>passes the changed object to a command, alone or inside an argument;
 *   <li>passes the new values to a command of the same bean that writes them to those fields, as from a DTO, unless 16 other commands of
 *       that bean came first;
 *   <li>sorts, shuffles or otherwise reorders any list, or removes from a returned collection;
 *   <li>changes an object whose class is not in the state, such as a DTO that the query built;
 *   <li>fills a {@code transient} or {@code Derived} field.
 * </ul>
 *
 * <p>The watch has these limits:
 *
 * <ul>
 *   <li>It does not see a change inside a value that has a converter.
 *   <li>It skips a collection that a read could load or change, and watches the rest of the result. Examples are a {@code WeakHashMap}, a
 *       custom list behind {@code Collections.unmodifiableList}, and a {@code subList} of any list but an {@code ArrayList}. If a command
 *       receives such a collection, the caller's earlier changes count as saved, unless that command writes only other fields. To see what
 *       is behind a wrapper of {@code Collections}, the watch begins to serialize that wrapper. So a {@code writeReplace} method of the
 *       wrapped collection can run.
 *   <li>A changed object counts as saved once it is passed to a command, even if that command only reads it.
 *   <li>To see what a command does with its arguments, it compares the heap state before and after the command. It skips a command that
 *       throws. It also skips a heap state above 2 MB, which is about 5,000 objects, and logs that at level INFO. Each comparison counts as
 *       a copy of the state's size.
 *   <li>A command's change to its argument counts as saved if the object reaches the state, the result or an event. A new value that
 *       reaches a field of the same name there counts too. It also counts as saved if the command removes an object of that class from the
 *       state.
 *   <li>A new value that goes to a command of the same bean counts as saved if that command writes a field of the same name, writes
 *       nothing, or is skipped. For an addition to a returned collection or map, passing the value is enough.
 *   <li>Both of these changes count as saved if the command writes to a stored map. The same holds if the state has a
 *       {@code StreamedState}, or a converted value with a mutable stored form.
 *   <li>It does not see an outdated copy. After a command, query again to get the new state.
 *   <li>It can warn falsely if another thread, such as that of an asynchronous method, takes more than 2 s to save a changed copy.
 *   <li>It watches the first 1,000 copies of each place, and each 32 KB of a copy count as one more. Once such exhausted places have called
 *       a method 1,000 times in a second, no call of it is watched for the rest of that second.
 *   <li>It keeps a copy for at most 10 minutes, and about 8 MB in all. Of a collection above 2 MB it watches the first 100 elements, and it
 *       skips any other result of that size. That estimate omits converted values and {@code transient} fields. If the heap runs low, the
 *       JVM drops the watched copies.
 * </ul>
 */
@NullMarked
package io.raftify.replication.lost;

import org.jspecify.annotations.NullMarked;
