package com.example.replay;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.awaitility.Awaitility.await;

import com.example.replay.Hotel.Desk;
import com.example.replay.Hotel.Helpers;
import com.example.replay.Hotel.Stay;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;

/** Runs the {@link Hotel} as the only member, on a release or on this version. It writes what it sees to files in its working directory. */
public final class HotelRun {

    /** The state that the test kit has replayed, if the data directory existed. */
    public static final String TEST_KIT = "test-kit.txt";

    /** The member's state before the calls. */
    public static final String STATE_BEFORE = "state-before.txt";

    /** The member's state after the calls. */
    public static final String STATE = "state.txt";

    private HotelRun() {}

    /** The file with the answer to a call. */
    public static String answerFile(String key) {
        return "answer-" + key + ".txt";
    }

    /** Takes a data directory, and calls as {@code key=rooms}. Makes the calls, and ends like a killed process. */
    public static void main(String[] arguments) {
        Path data = Path.of(arguments[0]);
        try {
            if (Files.exists(data)) {
                List<String> replayed = new ArrayList<>();
                assertThatBean(Desk.class).with(Helpers.class).replays(data, desk -> replayed.addAll(desk.notes()));
                Files.write(Path.of(TEST_KIT), replayed);
            }
            serve(data, List.of(arguments).subList(1, arguments.length));
        } catch (IOException | RuntimeException | AssertionError failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void serve(Path data, List<String> calls) throws IOException {
        ApplicationContext member = SpringApplication.run(Hotel.class, "--raftify.data-dir=" + data);
        RaftNode node = member.getBean(RaftNode.class);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.status().caughtUp() || node.status().parked() != null);
        Desk desk = member.getBean(Desk.class);
        Files.write(Path.of(STATE_BEFORE), desk.notes());
        for (String call : calls) {
            String key = call.substring(0, call.indexOf('='));
            Stay stay = new Stay();
            stay.rooms = Integer.parseInt(call.substring(key.length() + 1));
            stay.discount = 30;
            Stay booked = desk.book(key, stay);
            booked.notes.add("transient result: " + booked.discount);
            Files.write(Path.of(answerFile(key)), booked.notes);
        }
        Files.write(Path.of(STATE), desk.notes());
    }
}
