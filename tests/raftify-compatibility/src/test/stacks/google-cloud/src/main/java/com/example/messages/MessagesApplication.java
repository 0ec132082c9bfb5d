package com.example.messages;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.raftify.node.ProposalRejectedException;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Uses the generated code of Pub/Sub. It creates no client, so nothing looks for credentials. */
@SpringBootApplication
public class MessagesApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(MessagesApplication.class, arguments);
    }

    @Bean
    CommandLineRunner receive(Inbox inbox) {
        return arguments -> {
            byte[] sent = PubsubMessage.newBuilder()
                    .setData(ByteString.copyFromUtf8("hello"))
                    .build()
                    .toByteArray();
            String text = PubsubMessage.parseFrom(sent).getData().toStringUtf8();
            System.out.println("Result: " + keep(inbox, text));
        };
    }

    /** A rejected call has no effect. Calls are rejected until all members have started. */
    private static String keep(Inbox inbox, String text) throws InterruptedException {
        while (true) {
            try {
                return inbox.keep(text);
            } catch (ProposalRejectedException notYet) {
                Thread.sleep(100);
            }
        }
    }
}
