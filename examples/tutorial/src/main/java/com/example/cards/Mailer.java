package com.example.cards;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.stereotype.Component;

@Component
class Mailer {

    void send(String recipient, String text) throws IOException {
        Files.writeString(Path.of("mail.txt"), "To " + recipient + ": " + text + "\n", CREATE, APPEND);
    }
}
