package io.raftify.replication.replay;

import io.raftify.replication.hash.HashedOutput;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.FieldPart;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes the digests of the fields so that another build can compare them with its own. Thread-safe. */
final class FieldParts {

    /** The digest of a timer table without rows. It stands for the initial value, which streamed state does not have. */
    private static final long NO_TIMERS =
            StateDigests.shortened(HashedOutput.hashOf(new byte[Long.BYTES + Integer.BYTES]));

    private final ApplicationState state;
    private final StateDigests stateDigests;
    private final List<FieldForm> forms;
    private final Map<String, Long> layouts;

    FieldParts(ApplicationState state, StateDigests digests) {
        this.state = state;
        this.stateDigests = digests;
        this.forms = digests.forms();
        this.layouts = digests.looseForms().stream().collect(Collectors.toMap(FieldForm::name, FieldForm::layout));
    }

    /** The fields that the state did not have when it began. */
    Set<String> newFields() {
        return forms.stream().map(FieldForm::name).filter(state::isNew).collect(Collectors.toSet());
    }

    List<FieldPart> of(Map<String, byte[]> digests, Set<String> newFields) {
        Set<String> unchanged = stateDigests.withInitialValues(digests);
        return forms.stream()
                .map(form -> {
                    long digest = StateDigests.shortened(digests.get(form.name()));
                    boolean initial =
                            form.layout() == FieldForm.STREAMED ? digest == NO_TIMERS : unchanged.contains(form.name());
                    return FieldPart.newBuilder()
                            .setName(form.name())
                            .addAllFormerly(form.formerly())
                            .setLayout(layouts.getOrDefault(form.name(), FieldForm.STREAMED))
                            .setDigest(digest)
                            .setInitial(initial)
                            .setUnused(initial && newFields.contains(form.name()))
                            .build();
                })
                .toList();
    }
}
