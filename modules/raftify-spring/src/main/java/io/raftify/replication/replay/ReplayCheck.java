package io.raftify.replication.replay;

import io.raftify.node.CommittedCommand;
import io.raftify.replication.deploy.RetriedOutcomes;
import io.raftify.replication.divergence.CpuBudget;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.state.UnclaimedData;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares one replay of the log with what the same entries produced before. Used by the apply thread. */
public final class ReplayCheck {

    /** In place of the codec, marks the outcome of an entry that was skipped because its bean is retired. */
    public static final String SKIPPED = "(skipped)";

    private static final Logger log = LoggerFactory.getLogger(ReplayCheck.class);

    /** The last digest decides; earlier ones only narrow down the command. */
    private static final int MAX_DIGESTS = 1_024;

    private final ReplayRecord record;
    private final CodeVersion version;
    private final StateDigests state;
    private final Set<String> discarded;
    private final CpuBudget narrowing = new CpuBudget();
    private final Deque<Path> files;
    private final Deque<OutcomeHash> outcomes = new ArrayDeque<>();
    private final NavigableMap<Long, Map<FieldForm, Long>> digests = new TreeMap<>();

    /** The commands applied since the state last matched. */
    private final Set<String> suspects = new TreeSet<>();

    /** The fields that the last digest could not check. */
    private final Set<String> unchecked = new TreeSet<>();

    /** The fields whose last digest differs, but so does their type. */
    private final Set<String> retyped = new TreeSet<>();

    /** The commands of which a retry gets an error. */
    private final Set<String> withheld = new HashSet<>();

    private final @Nullable RecordedState copy;
    private final CopyReader copies;
    private long lastIndex;
    private long recordingBuild;
    private long matchedIndex;
    private boolean codeChanged;
    private boolean warnedOfResult;

    /** Reads a recorded state into the current types. */
    @FunctionalInterface
    public interface CopyReader {
        Map<String, byte[]> digestsOf(RecordedState copy) throws IOException;
    }

    /**
     * Prepares the check.
     *
     * @param from the first entry of the replay
     * @param discarded the fields whose data may be dropped
     */
    public ReplayCheck(
            ReplayRecord record,
            long from,
            CodeVersion version,
            StateDigests state,
            CopyReader copies,
            Set<String> discarded)
            throws IOException {
        this.copies = copies;
        this.copy = record.state();
        this.record = record;
        this.version = version;
        this.state = state;
        this.discarded = discarded;
        this.files = new ArrayDeque<>(record.filesFrom(from));
        for (Path file : files) {
            Segment segment = Segment.read(file);
            lastIndex = Math.max(lastIndex, segment.lastIndex());
            segment.digests()
                    .tailMap(from)
                    .forEach((index, values) -> expect(index, segment.version().fields(), values));
        }
    }

    private void expect(long index, List<FieldForm> fields, long[] values) {
        Map<FieldForm, Long> expected = digests.computeIfAbsent(index, key -> new LinkedHashMap<>());
        for (int i = 0; i < values.length; i++) {
            expected.putIfAbsent(fields.get(i), values[i]);
        }
        if (digests.size() > MAX_DIGESTS) {
            digests.pollFirstEntry();
        }
    }

    /** The last entry that was applied before; 0 if there is nothing to check. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Deletes the record and ends the check. */
    public void abandon() {
        record.clear();
        lastIndex = 0;
    }

    /**
     * Checks a command that was just replayed.
     *
     * @return what differs, as a clause; null if nothing does
     * @throws UnsupportedEntryException if the replay lost a whole field
     */
    public @Nullable String difference(CommittedCommand command, CommandOutcome outcome) throws IOException {
        long index = command.index();
        String name = "'" + outcome.getCommand() + "'";
        suspects.add(name);
        OutcomeHash before = recorded(index);
        if (before == null) {
            return null;
        }
        OutcomeHash now = OutcomeHash.of(command, outcome);
        if (before.entry() != now.entry()) {
            log.info("The replay record belongs to another log from entry {} on, and is deleted", index);
            abandon();
            return null;
        }
        if (before.threw() != now.threw() && !outcome.getCodec().equals(SKIPPED)) {
            return "the command " + name + " at entry " + index
                    + (now.threw()
                            ? " succeeded originally and now throws "
                                    + outcome.getException().getType()
                            : " threw an exception originally and now succeeds");
        }
        if (before.form() == now.form() && before.value() != now.value()) {
            if (codeChanged) {
                return "the command " + name + " at entry " + index + " now returns a different result";
            }
            // With unchanged code this is most likely a clock reading in the result. The digests judge the state.
            if (!warnedOfResult) {
                warnedOfResult = true;
                log.warn(
                        "The command {} at entry {} returns a different result on replay, although its code is unchanged. Make it depend only on its arguments and the replicated state.",
                        name,
                        index);
            }
        }
        matchedIndex = index;
        String difference = stateDifference(index);
        return difference != null || retyped.isEmpty() ? difference : retypedDifference(index);
    }

    /** The fingerprint of the code whose record of this entry was just compared; 0 if there was none. */
    long recordedBy(long index) {
        return index == matchedIndex && lastIndex != 0 ? recordingBuild : 0;
    }

    /** Whether a retry of the command that was just checked would get another answer than its caller, although the check has passed. */
    boolean changesAnswer(CommittedCommand command, CommandOutcome outcome, long resultHash) {
        OutcomeHash exact = outcomes.peek();
        return exact != null
                && exact.index() == command.index()
                && !exact.equals(OutcomeHash.exact(command, outcome, resultHash));
    }

    /**
     * What a retry of the command that was just checked gets. If edited code has computed another outcome than the caller got, that is an
     * error. The record cannot restore the first outcome, because it has only hashes.
     */
    CommandOutcome forRetries(CommittedCommand command, CommandOutcome outcome, long resultHash) {
        boolean saysNothing = outcome.getCodec().equals(SKIPPED)
                || (!outcome.hasException() && outcome.getValue().isEmpty());
        if (!codeChanged || saysNothing || recordedBy(command.index()) == 0) {
            return outcome;
        }
        List<OutcomeHash> now = OutcomeHash.all(command, outcome, resultHash);
        if (outcomes.stream().takeWhile(hash -> hash.index() == command.index()).allMatch(now::contains)) {
            return outcome;
        }
        if (withheld.add(outcome.getCommand())) {
            log.warn(
                    "The command '{}' at entry {} has another outcome on replay, because its code has changed. A retry of such a call gets an OutcomeUnknownException instead of the new outcome. To avoid that, stop members gracefully before you deploy.",
                    outcome.getCommand(),
                    command.index());
        }
        return RetriedOutcomes.unavailable(outcome);
    }

    /** Whether a digest has just shown that the whole state is the recorded one. */
    boolean isConfirmed() {
        return suspects.isEmpty() && unchecked.isEmpty();
    }

    /** Whether edited code has just replayed a command whose effect no digest of the record covers. */
    boolean cannotVerify(long index) {
        Map.Entry<Long, Map<FieldForm, Long>> last = digests.lastEntry();
        boolean covered = last != null && last.getKey() >= index;
        return codeChanged && index <= lastIndex && !covered;
    }

    /** Whether other code wrote the record of the current entry. */
    boolean isOfOtherCode() {
        return codeChanged;
    }

    private @Nullable String retypedDifference(long index) {
        if (copy == null || copy.index() != index) {
            return index < lastIndex
                    ? null
                    : "the type of " + retyped + " has changed, so the effect of " + String.join(", ", suspects)
                            + " cannot be verified";
        }
        try {
            Map<String, byte[]> actual = state.capture().digests();
            Map<String, byte[]> expected = copies.digestsOf(copy);
            retyped.removeIf(field -> Arrays.equals(actual.get(field), expected.get(field)));
        } catch (IOException unfit) {
            return "the state after entry " + index + " does not fit the new type of " + retyped + " ("
                    + unfit.getMessage() + ")";
        }
        if (!retyped.isEmpty()) {
            return differentData(retyped, index);
        }
        suspects.clear();
        return null;
    }

    private String differentData(Set<String> fields, long index) {
        return "the command " + String.join(" or ", suspects) + " now leaves different data in " + fields
                + " after entry " + index + " (a renamed enum constant needs @Formerly)";
    }

    private @Nullable OutcomeHash recorded(long index) throws IOException {
        while (!outcomes.isEmpty() || !files.isEmpty()) {
            if (outcomes.isEmpty()) {
                Segment segment = Segment.read(files.remove());
                outcomes.addAll(segment.outcomes());
                recordingBuild = segment.version().identity();
                codeChanged = !version.hasSameCodeAs(segment.version());
            } else if (outcomes.element().index() < index) {
                outcomes.remove();
            } else {
                return outcomes.element().index() == index ? outcomes.remove() : null;
            }
        }
        return null;
    }

    private @Nullable String stateDifference(long index) {
        Map<FieldForm, Long> expected = digests.get(index);
        if (expected == null || (index != digests.lastKey() && !narrowing.isAvailable())) {
            return null;
        }
        Map<String, byte[]> actual = new HashMap<>();
        narrowing.spend(() -> actual.putAll(state.capture().digests()));
        Set<String> untouched = state.withInitialValues(actual);
        Set<String> different = new TreeSet<>();
        Set<UnclaimedData> lost = new LinkedHashSet<>();
        unchecked.clear();
        retyped.clear();
        Set<String> equal = new HashSet<>();
        expected.forEach((field, digest) -> {
            FieldForm now = version.successorOf(field).orElse(null);
            if (now == null) {
                if (field.layout() != FieldForm.STREAMED && digest != 0 && digest != field.initial()) {
                    lost.add(new UnclaimedData(UnclaimedData.Kind.BEAN_FIELD, field.name()));
                }
            } else if (digest == 0 || StateDigests.shortened(actual.get(now.name())) == 0) {
                unchecked.add(now.name());
            } else if (digest == StateDigests.shortened(actual.get(now.name()))
                    || (now.layout() != field.layout()
                            && digest == field.initial()
                            && untouched.contains(now.name()))) {
                equal.add(now.name());
            } else {
                (now.layout() == field.layout() ? different : retyped).add(now.name());
            }
        });
        retyped.removeAll(equal);
        UnclaimedData.requireDiscarded("The state after entry " + index, lost, discarded);
        if (!different.isEmpty()) {
            return differentData(different, index);
        }
        if (retyped.isEmpty()) {
            suspects.clear();
        }
        return null;
    }

    /**
     * Logs and returns what the finished replay could not prove; null if there is nothing.
     *
     * @param stable the commands that have the same effect in every version, and so need no proof
     */
    public @Nullable String finish(Set<String> stable) {
        stable.forEach(command -> suspects.remove("'" + command + "'"));
        if (!codeChanged || lastIndex == 0 || (suspects.isEmpty() && unchecked.isEmpty())) {
            return null;
        }
        String warning = "Changed code replayed the log up to entry " + lastIndex
                + " with the recorded results, but no comparable digest confirms "
                + (suspects.isEmpty()
                        ? "the data in " + unchecked
                        : "the effect of the last calls of " + String.join(", ", suspects))
                + ". If a command changed its behavior, check that data. To end this warning, restart this member.";
        log.warn("{}", warning);
        return warning;
    }
}
