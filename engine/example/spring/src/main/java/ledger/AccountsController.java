package ledger;

import java.time.Duration;

import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;
import ledger.Accounts.Booking;
import ledger.Accounts.Receipt;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Serves the accounts over HTTP. Every member takes every request. */
@RestController
class AccountsController {
    /** Below the 30 s for which Spring's shutdown waits for requests. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Accounts accounts;
    private final TypedNode<Booking, Receipt> node;

    AccountsController(Accounts accounts, TypedNode<Booking, Receipt> node) {
        this.accounts = accounts;
        this.node = node;
    }

    @PostMapping(path = "/bookings", consumes = MediaType.APPLICATION_JSON_VALUE)
    ResponseEntity<Receipt> book(@RequestBody Booking booking) {
        final Receipt receipt = node.submit(booking, TIMEOUT).orElseThrow();
        return ResponseEntity.status(receipt.booked() ? HttpStatus.OK : HttpStatus.CONFLICT).body(receipt);
    }

    @GetMapping("/accounts/{account}")
    long balance(@PathVariable String account) {
        return node.read(() -> accounts.balanceOf(account), TIMEOUT);
    }

    /** Answers 503, which invites a repetition, only for a booking that had no effect: a repetition is a new one. */
    @ExceptionHandler
    ProblemDetail notBooked(SubmitOutcome.NoReplyException e) {
        return ProblemDetail.forStatusAndDetail(statusOf(e.outcome()), e.getMessage());
    }

    static HttpStatus statusOf(SubmitOutcome<?> failure) {
        if (failure instanceof SubmitOutcome.Rejected<?> rejected) {
            return rejected.reason() == SubmitOutcome.Reason.TOO_LARGE ? HttpStatus.PAYLOAD_TOO_LARGE
                : HttpStatus.SERVICE_UNAVAILABLE;
        }
        return HttpStatus.INTERNAL_SERVER_ERROR;
    }

    /** Answers a read that failed. */
    @ExceptionHandler
    ProblemDetail unavailable(RaftException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }
}
