/**
 * Makes sure that a value comes back as it went in.
 *
 * <p>Entry points: {@code ValueChecks} compares a value with its copy, and rejects it unless a {@code Waiver} is active;
 * {@code InexactValues} reports accepted losses; {@code ValueChecksum} compares values between JVMs; {@code ConvertedValues} runs converters.
 *
 * <p>A comparison returns {@code Losses}, which have a {@code LossReason}. A serialized value has {@code ConstantTags}, which a copy must keep.
 * A snapshot records its {@code ConstructorVersions}, and reading it with other constructors yields {@code ChangedComponents}.
 */
@NullMarked
package io.raftify.replication.encoding.exact;

import org.jspecify.annotations.NullMarked;
