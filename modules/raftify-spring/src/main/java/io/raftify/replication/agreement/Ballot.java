package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Standing.CONFIRMED;

import io.raftify.replication.agreement.Report.Vote;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The votes that a member has heard on the digest at the open mark.
 *
 * @param build the build of the member that counts
 * @param reports the last report of each peer
 */
record Ballot(long openMark, long build, List<String> voters, Map<String, Report> reports) {

    /** The size of the largest group of voters that share a digest other than the leader's. */
    int largestOpposition(Digest own) {
        int largest = 0;
        for (String voter : voters) {
            Digest digest = voteOf(voter);
            if (digest != null && !own.matches(digest)) {
                long group = voters.stream()
                        .map(this::voteOf)
                        .filter(other -> other != null && digest.matches(other))
                        .count();
                largest = Math.max(largest, (int) group);
            }
        }
        return largest;
    }

    @Nullable Digest voteOf(String voter) {
        Report report = reports.get(voter);
        Vote vote = report == null || abstains(report) ? null : report.vote();
        return vote != null && vote.mark() == openMark ? vote.digest() : null;
    }

    /** How many of the awaited voters can still vote. */
    int missing(Predicate<String> awaited) {
        int missing = 0;
        for (String voter : voters) {
            Report report = reports.get(voter);
            if (awaited.test(voter) && voteOf(voter) == null && (report == null || !abstains(report))) {
                missing++;
            }
        }
        return missing;
    }

    /** Only confirmed voters of the leader's build vote. A voter that has not reached the mark may still become confirmed. */
    private boolean abstains(Report voter) {
        return voter.build() != build || (voter.standing() != CONFIRMED && voter.index() >= openMark);
    }
}
