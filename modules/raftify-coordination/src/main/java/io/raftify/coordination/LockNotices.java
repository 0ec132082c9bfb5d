package io.raftify.coordination;

import io.raftify.replication.events.Notices;

/** Carries the calls of a {@link LockTable.Listener} from the members to the client that owns the ticket. */
final class LockNotices implements Notices.Listener {

    private final Claims claims;

    private LockNotices(Claims claims) {
        this.claims = claims;
    }

    static LockTable.Listener sender(Notices notices) {
        return (owner, status) -> notices.send(Claims.processOf(owner), status + " " + owner);
    }

    static void subscribe(Notices notices, Claims claims) {
        notices.subscribe(claims.process(), new LockNotices(claims));
    }

    @Override
    public void received(String notice) {
        String[] words = notice.split(" ", 3); // A later version may append more.
        claims.update(words[1], Long.parseLong(words[0]));
    }

    @Override
    public void missed() {
        claims.stream().forEach(Claim::renewSoon);
    }
}
