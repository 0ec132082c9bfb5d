package io.raftify.member;

import io.raftify.member.common.FailStop;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoredType;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What a member is put together from. Test kits put in other stores and transports.
 *
 * @param stores opens the store
 * @param transports makes the transport
 * @param engines makes the engine
 */
public record MemberParts(
        Function<RaftNodeSettings, MemberStore> stores,
        Function<RaftNodeSettings, MemberTransport> transports,
        Consensus.Factory engines) {

    /** Those that the settings ask for. */
    public static MemberParts with(Consensus.Factory engines) {
        return new MemberParts(MemberParts::openStore, GrpcMemberTransport::new, engines);
    }

    /**
     * Opens the store that the settings ask for.
     *
     * @throws InvalidSettingException if there is none of that name
     */
    public static MemberStore openStore(RaftNodeSettings settings) {
        Map<String, MemberStoreProvider> known = new TreeMap<>();
        // An application's own classes may have a class loader that does not load this one, as with Boot's devtools.
        for (ClassLoader loader : new ClassLoader[] {
            Thread.currentThread().getContextClassLoader(), MemberStoreProvider.class.getClassLoader()
        }) {
            ServiceLoader.load(MemberStoreProvider.class, loader).forEach(each -> known.put(each.name(), each));
        }
        String stored = settings.dataDir() == null ? null : StoredType.of(settings.dataDir());
        MemberStoreProvider provider = known.get(settings.storageType());
        if (provider == null && settings.storageType().equals(stored)) {
            throw new NodeStartException(
                    NodeStartException.Reason.UNKNOWN_FORMAT,
                    "The data directory " + settings.dataDir() + " holds a '" + stored + "' store, but the class path"
                            + " has only " + known.keySet() + ". Add the dependency that provides it, such as"
                            + " io.raftify:raftify-rocksdb or io.raftify:raftify-lmdb.");
        }
        if (provider == null) {
            throw new InvalidSettingException(
                    "storageType",
                    "There is no storage '" + settings.storageType() + "', only " + known.keySet() + ".");
        }
        return provider.open(settings);
    }

    /** Creates a member that is not started yet. */
    public RaftNode create(RaftNodeSettings settings, StateMachine stateMachine) {
        return new Member(settings, stateMachine, this, new FailStop());
    }

    /** Creates a member that is not started yet and derives cluster time from the given clock. */
    public RaftNode create(RaftNodeSettings settings, StateMachine stateMachine, MemberClock clock) {
        return create(settings, stateMachine, clock, FormatLevel.HIGHEST);
    }

    /** Creates a member that can apply format levels up to the given one. A test can thereby raise a cluster that has the highest level. */
    public RaftNode create(RaftNodeSettings settings, StateMachine stateMachine, MemberClock clock, int highestLevel) {
        return new Member(settings, stateMachine, this, new FailStop(), clock, highestLevel);
    }
}
