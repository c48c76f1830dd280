package ledger;

import java.time.Duration;
import java.util.regex.Pattern;

import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import ledger.Accounts.Booking;
import ledger.Accounts.Claim;
import ledger.Accounts.Command;
import ledger.Accounts.Refusal;
import ledger.Accounts.Reply;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Serves the accounts over HTTP. Every member takes every request. */
@RestController
class AccountsController {
    /** Below the 30 s for which Spring's shutdown waits for requests. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** Bounds the key and the account that the state keeps for each key. */
    private static final int MAX_CHARS = 255;
    /** Excludes the comma, with which HTTP joins repeated headers. */
    private static final Pattern KEY = Pattern.compile("[!-~&&[^,]]{1," + MAX_CHARS + "}");

    private final LedgerNode node;
    private final KeyLimits limits;

    record Receipt(boolean booked, long balance) {}

    AccountsController(LedgerNode node, KeyLimits limits) {
        this.node = node;
        this.limits = limits;
    }

    @PostMapping(path = "/bookings", consumes = MediaType.APPLICATION_JSON_VALUE)
    ResponseEntity<Receipt> book(@RequestBody Booking booking,
                                 @RequestHeader(name = "Idempotency-Key", required = false) String key) {
        final Claim claim = key == null ? null : claimOf(key, booking);
        final Reply reply = node.submit(new Command(booking.account(), booking.amount(), claim), TIMEOUT).orElseThrow();
        if (reply.refusal() != null) {
            throw exceptionOf(reply.refusal());
        }
        return ResponseEntity.status(reply.booked() ? HttpStatus.OK : HttpStatus.CONFLICT)
            .body(new Receipt(reply.booked(), reply.balance()));
    }

    private Claim claimOf(String key, Booking booking) {
        if (!KEY.matcher(key).matches()) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "send one Idempotency-Key of 1 to " + MAX_CHARS
                + " ASCII characters without spaces or commas, such as a UUID");
        }
        if (booking.account().length() > MAX_CHARS) {
            throw new ResponseStatusException(HttpStatus.PAYLOAD_TOO_LARGE,
                "with an Idempotency-Key, name an account of at most " + MAX_CHARS + " characters");
        }
        return new Claim(key, limits.lifetime().toMillis(), limits.max());
    }

    private static ResponseStatusException exceptionOf(Refusal refusal) {
        return switch (refusal) {
            case OTHER_REQUEST -> new ResponseStatusException(HttpStatus.UNPROCESSABLE_ENTITY,
                "this Idempotency-Key belongs to another booking; give each booking a key of its own");
            case TOO_MANY_KEYS -> new ResponseStatusException(HttpStatus.TOO_MANY_REQUESTS,
                "the table of keys is full, so nothing was booked; repeat once keys expire, or raise ledger.keys.max");
            case NO_TIME -> new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE,
                "the group has yet to learn the time, so nothing was booked; repeat the request");
        };
    }

    @GetMapping("/accounts/{account}")
    long balance(@PathVariable String account) {
        return node.balanceOf(account, TIMEOUT);
    }

    @ExceptionHandler
    ProblemDetail refused(ResponseStatusException e) {
        return e.getBody();
    }

    /** Answers 503 only for a request that had no effect: without a key, a repetition is a new booking. */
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
