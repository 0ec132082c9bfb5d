package com.example.messages;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import org.springframework.stereotype.Component;

@Component
public class Inbox {

    @ReplicatedState
    private String last = "";

    @ReplicatedCommand("inbox.keep")
    public String keep(String text) {
        last = text;
        return last;
    }
}
