package io.raftify.sample;

import io.raftify.replication.UnsupportedCommandException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Opens the sales history and serves it in pages, whole or for one buyer. */
@RestController
class SalesHistory {

    private static final Logger log = LoggerFactory.getLogger(SalesHistory.class);
    private static final int MAX_PAGE = 1_000;

    /** A sale without its order id, which would let anybody return the seat. */
    record Ticket(long ticket, int show, int seat, String buyer) {}

    private final BoxOffice boxOffice;

    SalesHistory(BoxOffice boxOffice) {
        this.boxOffice = boxOffice;
    }

    @GetMapping("/sales")
    List<Ticket> page(
            @RequestParam(required = false) @Nullable String buyer,
            @RequestParam(defaultValue = "0") long after,
            @RequestParam(defaultValue = "100") int limit) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "limit must be between 1 and " + MAX_PAGE + ".");
        }
        Supplier<Optional<List<Sale>>> query =
                () -> buyer == null ? boxOffice.history(after, limit) : boxOffice.historyOf(buyer, after, limit);
        return query
                .get()
                .or(() -> {
                    openIfPossible();
                    return query.get();
                })
                .orElseThrow(() -> new ResponseStatusException(
                        HttpStatus.SERVICE_UNAVAILABLE,
                        "The history is not open yet. Run this version on a majority of the members."))
                .stream()
                .map(sale -> new Ticket(sale.ticket(), sale.show(), sale.seat(), sale.buyer()))
                .toList();
    }

    /** Called before the history is first needed. */
    void openIfPossible() {
        try {
            if (!boxOffice.isHistoryOpen()) {
                boxOffice.openHistory();
            }
        } catch (UnsupportedCommandException heldBack) {
            log.debug("The history opens when a majority of the members has it", heldBack);
        }
    }
}
