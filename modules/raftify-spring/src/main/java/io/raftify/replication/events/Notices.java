package io.raftify.replication.events;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/**
 * Short messages from a library on the members to the clients that subscribed to their topic. Internal to raftify. Available as a bean
 * on members and clients; thread-safe.
 */
public final class Notices {

    /** The number of topics to which one client can subscribe. */
    public static final int MAX_TOPICS = 16;

    /** Called on a transport thread, so it must not block. */
    public interface Listener {

        /** Receives a notice, in log order. The command that sent it is committed. */
        void received(String notice);

        /** Notices may have been lost before this call. Also called for the first connection; later notices are delivered. */
        void missed();
    }

    private final Map<String, Listener> listeners = new ConcurrentHashMap<>();
    private volatile BiConsumer<String, String> sender = (topic, notice) -> {};
    private volatile Runnable subscribed = () -> {};
    private final List<Runnable> gapActions = new CopyOnWriteArrayList<>();

    /** Called by a command on every member; each forwards it to its own clients. Never blocks or throws. */
    public void send(String topic, String notice) {
        sender.accept(topic, notice);
    }

    /**
     * Subscribes this client until it shuts down; has no effect on a member. Any admitted client that knows the topic can subscribe, so
     * use a random one. A new topic reopens the stream.
     */
    public synchronized void subscribe(String topic, Listener listener) {
        if (listeners.size() >= MAX_TOPICS || listeners.putIfAbsent(topic, listener) != null) {
            throw new IllegalStateException("Cannot subscribe to '" + topic + "': a client has at most " + MAX_TOPICS
                    + " topics, each with one listener. Share a subscription.");
        }
        subscribed.run();
    }

    /** The subscriptions by topic. */
    public Map<String, Listener> listeners() {
        return Map.copyOf(listeners);
    }

    /** Sets the action that follows a subscription. */
    public void onSubscription(Runnable action) {
        subscribed = action;
    }

    /** Adds an action, which must not block, for when this member's state has moved on without running some commands. */
    public void onGap(Runnable action) {
        gapActions.add(action);
    }

    void gap() {
        gapActions.forEach(Runnable::run);
    }

    void sendThrough(BiConsumer<String, String> feed) {
        sender = feed;
    }
}
