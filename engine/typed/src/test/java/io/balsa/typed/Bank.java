package io.balsa.typed;

import java.time.LocalDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;

/** Keeps accounts in records that also serve a JSON API. */
final class Bank implements TypedMachine<Bank.Open, Bank.Account, Map<String, Bank.Account>> {
    static final LocalDateTime OPENED = LocalDateTime.of(2026, 1, 2, 3, 4, 56);
    /** Values whose annotations lose nothing. */
    static final List<Record> HARMLESS = List.of(new Snake("ada", List.of("x")), new Iban("DE02"),
        new Tiered(Tier.GOLD, new Iban("FR76")), new Cents(5));
    static final List<Record> LOSSY = List.of(new Open("ada", 500, "5e88"), new Hidden(500, "5e88", List.of(), OPENED));

    record Open(String owner, long amount, @JsonIgnore String pin) {
    }

    record Account(long limit, @JsonProperty(access = JsonProperty.Access.READ_ONLY) long balance, String pin) {
        @JsonProperty
        boolean overdrawn() {
            return balance < 0;
        }
    }

    record Hidden(@JsonProperty(access = JsonProperty.Access.READ_ONLY) long balance,
                  @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String pin,
                  @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notes,
                  @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime opened) {
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Snake(String firstName, @JsonProperty("more") List<String> otherNames) {
    }

    record Iban(@JsonValue String text) {
        @JsonCreator
        static Iban of(String text) {
            return new Iban(text);
        }
    }

    @JsonFormat(shape = JsonFormat.Shape.NUMBER)
    enum Tier { PLAIN, GOLD }

    record Tiered(Tier tier, Iban iban) {
    }

    @JsonIgnoreProperties(value = "euros", allowGetters = true)
    record Cents(long cents) {
        @JsonProperty
        double euros() {
            return cents / 100.0;
        }
    }

    private Map<String, Account> accounts = new TreeMap<>();

    /** Returns a line for each value: its CBOR, and what the codec reads from that. */
    static List<String> written() {
        return Stream.concat(HARMLESS.stream(), LOSSY.stream()).map(value -> line(value.getClass(), value)).toList();
    }

    private static <T> String line(Class<T> type, Object value) {
        final RecordCodec<T> codec = RecordCodec.of(type);
        final byte[] bytes = codec.encode(type.cast(value));
        return HexFormat.of().formatHex(bytes) + " " + codec.decode(bytes);
    }

    @Override
    public Account apply(Open open) {
        accounts.put(open.owner(), new Account(100, open.amount(), open.pin()));
        return accounts.get(open.owner());
    }

    @Override
    public Map<String, Account> snapshot() {
        return new TreeMap<>(accounts);
    }

    @Override
    public void restore(Map<String, Account> state) {
        accounts = new TreeMap<>(state);
    }
}
