package io.raftify.docs.recipes;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;

class Scoreboard {

    record Score(long version, int points) {}

    @ReplicatedState
    private Score score = new Score(0, 0);

    @ReplicatedCommand("score.add")
    public void add(int points, CommandContext context) {
        score = new Score(score.version() + 1, score.points() + points);
        context.publish(score);
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public Score current() {
        return score;
    }
}
