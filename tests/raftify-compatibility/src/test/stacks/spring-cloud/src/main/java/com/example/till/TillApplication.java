package com.example.till;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class TillApplication {

    private final Till till;

    TillApplication(Till till) {
        this.till = till;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(TillApplication.class, arguments);
    }

    @PostMapping("/charge")
    int charge() {
        return till.charge();
    }

    @GetMapping("/total")
    int total() {
        return till.total();
    }
}
