package io.raftify.storage;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The two things a member must never forget (Raft paper, figure 2, persistent state), as one record of its store. What the
 * getters return is always what is on stable storage; they do not wait for a write. The engine changes them under its node's
 * lock, one at a time, and only logs it when that fails; the store has raised its flag by then (guard G3).
 */
public class TermAndVote implements RaftMetaStorage {

    /** The name of the record. */
    public static final String RECORD = "vote";

    private static final StablePBMeta NONE = StablePBMeta.newBuilder()
            .setTerm(0)
            .setVotedfor(PeerId.emptyPeer().toString())
            .build();

    private final MemberStore store;
    private volatile StablePBMeta stored;

    public TermAndVote(MemberStore store) {
        this.store = store;
        this.stored = parse(store.record(RECORD));
    }

    public static StablePBMeta parse(byte @Nullable [] record) {
        try {
            return record == null ? NONE : StablePBMeta.parseFrom(record);
        } catch (InvalidProtocolBufferException notOurs) {
            throw new IllegalStateException("The stored term and vote cannot be read", notOurs);
        }
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        return store.failure() == null;
    }

    /** The engine is done with it; the store lives until it is closed. */
    @Override
    public void shutdown() {}

    @Override
    public boolean setTerm(long term) {
        return keep(stored.toBuilder().setTerm(term));
    }

    @Override
    public long getTerm() {
        return stored.getTerm();
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return keep(stored.toBuilder().setVotedfor(peer.toString()));
    }

    @Override
    public PeerId getVotedFor() {
        PeerId peer = new PeerId();
        String votedFor = stored.getVotedfor();
        if (!peer.parse(votedFor)) {
            throw new IllegalStateException("The stored vote is for '" + votedFor + "', which is no peer");
        }
        return peer;
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId peer) {
        return keep(StablePBMeta.newBuilder().setTerm(term).setVotedfor(peer.toString()));
    }

    private boolean keep(StablePBMeta.Builder next) {
        StablePBMeta changed = next.build();
        if (!store.keep(RECORD, changed.toByteArray())) {
            return false;
        }
        stored = changed;
        return true;
    }
}
