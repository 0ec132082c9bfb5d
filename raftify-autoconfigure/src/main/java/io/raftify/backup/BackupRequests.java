package io.raftify.backup;

import io.raftify.node.PeerStatus;
import io.raftify.seam.InternalNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/**
 * The operators' requests for a backup, and the leaders' answers. Each member announces its own to the others. A request stays announced
 * until it has an answer, so it reaches each new leader too. Thread-safe.
 */
final class BackupRequests {

    private static final Logger log = LoggerFactory.getLogger(BackupRequests.class);

    private static final String PART = "backupRequests";

    /** A member has at most this many open requests. It also keeps this many answers for which no request is open. */
    private static final int LIMIT = 16;

    private static final int LONGEST_TEXT = 2_000;

    /**
     * How a backup has ended.
     *
     * @param text the name of the backup if it was written, and otherwise the error
     */
    record Answer(boolean written, String text) {}

    /** What one member announces. */
    private record Announcement(Set<Long> open, Map<Long, Answer> answers) {

        static Announcement empty() {
            return new Announcement(new LinkedHashSet<>(), new LinkedHashMap<>());
        }

        static Announcement read(byte[] bytes) throws IOException {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            Announcement read = empty();
            for (int left = in.readInt(); left > 0; left--) {
                read.open.add(in.readLong());
            }
            for (int left = in.readInt(); left > 0; left--) {
                read.answers.put(in.readLong(), new Answer(in.readBoolean(), in.readUTF()));
            }
            return read;
        }

        byte[] toBytes() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeInt(open.size());
                for (long request : open) {
                    out.writeLong(request);
                }
                out.writeInt(answers.size());
                for (Map.Entry<Long, Answer> each : answers.entrySet()) {
                    out.writeLong(each.getKey());
                    out.writeBoolean(each.getValue().written());
                    out.writeUTF(StringUtils.truncate(each.getValue().text(), LONGEST_TEXT));
                }
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            return bytes.toByteArray();
        }
    }

    private final InternalNode node;
    private final Announcement own = Announcement.empty();

    BackupRequests(InternalNode node) {
        this.node = node;
    }

    /** Returns the answer if there is one. Otherwise the request is open from now on, and may displace the oldest open one. */
    synchronized @Nullable Answer ask(long request) {
        Answer answer = answerTo(request, announcements());
        if (answer == null && own.open().add(request)) {
            if (own.open().size() > LIMIT) {
                own.open().remove(own.open().iterator().next());
            }
            node.announce(PART, own.toBytes());
        }
        return answer;
    }

    /** The open requests of all members that have no answer. This member's other requests are no longer open afterwards. */
    synchronized Set<Long> unanswered() {
        List<Announcement> all = announcements();
        if (own.open().removeIf(request -> answerTo(request, all) != null)) {
            node.announce(PART, own.toBytes());
        }
        Set<Long> unanswered = openIn(all);
        unanswered.removeIf(request -> answerTo(request, all) != null);
        return unanswered;
    }

    /** Answers those of the requests that this member has not answered yet. */
    synchronized void answer(Set<Long> requests, Answer answer) {
        if (requests.isEmpty()) {
            return;
        }
        requests.forEach(request -> own.answers().putIfAbsent(request, answer));
        // A member that is down keeps its requests open. Without their answers, they would cause one backup after the
        // other.
        Set<Long> open = openIn(announcements());
        Iterator<Long> oldestFirst = own.answers().keySet().iterator();
        while (own.answers().size() > open.size() + LIMIT) {
            if (!open.contains(oldestFirst.next())) {
                oldestFirst.remove();
            }
        }
        node.announce(PART, own.toBytes());
    }

    private static Set<Long> openIn(List<Announcement> announcements) {
        Set<Long> open = new HashSet<>();
        announcements.forEach(each -> open.addAll(each.open()));
        return open;
    }

    private static @Nullable Answer answerTo(long request, List<Announcement> announcements) {
        for (Announcement each : announcements) {
            Answer answer = each.answers().get(request);
            if (answer != null) {
                return answer;
            }
        }
        return null;
    }

    private List<Announcement> announcements() {
        List<Announcement> all = new ArrayList<>(List.of(own));
        for (PeerStatus peer : node.status().peers()) {
            byte[] bytes = node.announced(peer.nodeId(), PART);
            try {
                if (bytes != null && bytes.length > 0) {
                    all.add(Announcement.read(bytes));
                }
            } catch (IOException unreadable) {
                log.debug("The backup requests of {} cannot be read", peer.nodeId(), unreadable);
            }
        }
        return all;
    }
}
