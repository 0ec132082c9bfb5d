package io.raftify.docs.recipes;

import io.raftify.docs.recipes.Scoreboard.Score;
import io.raftify.replication.Resync;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.annotation.SubscribeMapping;
import org.springframework.stereotype.Controller;

@Controller
@Profile(RecipesApplication.PROFILE)
class ScoreTopic {

    private final Scoreboard board;
    private final SimpMessagingTemplate browsers;

    ScoreTopic(Scoreboard board, SimpMessagingTemplate browsers) {
        this.board = board;
        this.browsers = browsers;
    }

    @EventListener
    void changed(Score score) {
        browsers.convertAndSend("/topic/score", score);
    }

    @EventListener(Resync.class)
    void resync() {
        changed(board.current());
    }

    @SubscribeMapping("/score")
    Score current() {
        return board.current();
    }
}
