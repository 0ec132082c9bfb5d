package io.raftify.sample;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** The box office over HTTP. Any member or client answers; it makes no difference which one is asked. */
@RestController
@RequestMapping("/shows")
class ShowController {

    /** What is stored is kept by every member for good, so a request cannot make it as large as it likes. */
    private static final int LONGEST_TEXT = 80;

    private final BoxOffice boxOffice;
    private final SalesHistory history;
    private final ShowStreams streams;

    ShowController(BoxOffice boxOffice, SalesHistory history, ShowStreams streams) {
        this.history = history;
        this.streams = streams;
        this.boxOffice = boxOffice;
    }

    record Order(@Nullable String orderId, @Nullable String buyer) {}

    @PostMapping("/{show}/seats/{seat}")
    @ResponseStatus(HttpStatus.CREATED)
    Sale sell(@PathVariable int show, @PathVariable int seat, @RequestBody Order order) {
        return boxOffice.sell(show, seat, text("orderId", order.orderId()), text("buyer", order.buyer()), null);
    }

    /** Answers 201 with the sale, or 409 with the number of seats that are only held. */
    @PostMapping("/{show}/seats")
    ResponseEntity<?> sellAny(@PathVariable int show, @RequestBody Order order) {
        Purchase purchase =
                boxOffice.sellAny(show, text("orderId", order.orderId()), text("buyer", order.buyer()), null);
        if (purchase instanceof Purchase.Sold sold) {
            return ResponseEntity.status(HttpStatus.CREATED).body(sold.sale());
        }
        ProblemDetail problem =
                ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Show " + show + " has no free seat.");
        problem.setType(URI.create("urn:problem:sold-out"));
        problem.setTitle("Sold out");
        problem.setProperty("held", ((Purchase.SoldOut) purchase).held());
        return ResponseEntity.of(problem).build();
    }

    @PostMapping("/{show}/holds/{seat}")
    @ResponseStatus(HttpStatus.CREATED)
    Show.HeldSeat hold(@PathVariable int show, @PathVariable int seat, @RequestBody Order order) {
        return new Show.HeldSeat(seat, boxOffice.hold(show, seat, text("orderId", order.orderId()), null));
    }

    @GetMapping("/{show}/events")
    SseEmitter events(@PathVariable int show) {
        return streams.open(show);
    }

    @DeleteMapping("/{show}/seats/{seat}")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void refund(@PathVariable int show, @PathVariable int seat, @RequestParam String orderId) {
        // Opening the history records only the seats that are still sold.
        history.openIfPossible();
        boxOffice.refund(show, seat, text("orderId", orderId), null);
    }

    @GetMapping("/{show}")
    Show show(@PathVariable int show, @RequestParam(defaultValue = "linearizable") String consistency) {
        return local(consistency) ? boxOffice.showAsKnownHere(show) : boxOffice.show(show);
    }

    @GetMapping
    List<Integer> showsWithSales(@RequestParam(defaultValue = "linearizable") String consistency) {
        return local(consistency) ? boxOffice.showsWithSalesAsKnownHere() : boxOffice.showsWithSales();
    }

    /** What the box office refuses stays refused. What happens to calls that have no outcome, the starter tells. */
    @ExceptionHandler
    ProblemDetail seatTaken(SeatTakenException e) {
        return problem(HttpStatus.CONFLICT, "seat-taken", "Seat taken", e);
    }

    @ExceptionHandler
    ProblemDetail unknownSeat(UnknownSeatException e) {
        return problem(HttpStatus.NOT_FOUND, "unknown-seat", "No such seat", e);
    }

    private static ProblemDetail problem(HttpStatus status, String type, String title, RuntimeException e) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, e.getMessage());
        problem.setType(URI.create("urn:problem:" + type));
        problem.setTitle(title);
        return problem;
    }

    private static boolean local(String consistency) {
        return switch (consistency) {
            case "local" -> true;
            case "linearizable" -> false;
            default ->
                throw new ResponseStatusException(
                        HttpStatus.BAD_REQUEST, "consistency must be 'linearizable' or 'local'.");
        };
    }

    private static String text(String name, @Nullable String value) {
        if (value == null || value.isBlank() || value.length() > LONGEST_TEXT) {
            throw new ResponseStatusException(
                    HttpStatus.BAD_REQUEST, name + " must have 1 to " + LONGEST_TEXT + " characters.");
        }
        return value;
    }
}
