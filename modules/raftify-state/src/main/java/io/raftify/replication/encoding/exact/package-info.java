/**
 * Makes sure that a value comes back as it went in.
 *
 * <p>Entry points: {@code ValueChecks} rejects a value, unless a {@code Waiver} is active; {@code Differences}, {@code Losses} and
 * {@code ValueChecksum} compare values; {@code InexactValues} reports accepted losses; {@code ConvertedValues} and {@code ConstantTags}
 * keep what fields alone would lose.
 * {@code LossReason} says why a value is not whole.
 */
@NullMarked
package io.raftify.replication.encoding.exact;

import org.jspecify.annotations.NullMarked;
