package io.balsa.kv.resp;

import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

import io.balsa.kv.store.Commands;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads changed certificates and keys. The key is Ed25519's of 32 zeros, so every run has the same inputs. */
@Tag("fuzz")
class PemFuzzTest {
    private static final byte[] KEY = HexFormat.of().parseHex("302e020100300506032b657004220420" + "00".repeat(32));
    private static final String CERTIFICATE = """
        -----BEGIN CERTIFICATE-----
        MIHSMIGFAhQYBCTJncB3OugOclJ99EF27TPcMjAFBgMrZXAwDDEKMAgGA1UEAwwB
        YTAeFw0yNjEyMjUwMDU4MzJaFw0yNjEyMjYwMDU4MzJaMAwxCjAIBgNVBAMMAWEw
        KjAFBgMrZXADIQA7aie8zrakLWKjqNAqbw1zZTIVdx3iQ6Y6wEihi1naKTAFBgMr
        ZXADQQDKsZW5reDsp5pibOLnNnTKE28uksa+vykXyxnHRUnnK2CE+Dfiz4xEEwHj
        8ZF1tVVllTxNeVfw8nOLZ7TfBp4F
        -----END CERTIFICATE-----
        """;

    @Test
    void aRefusalNamesTheFile() {
        final Path file = Path.of("node.pem");
        final String sample = CERTIFICATE + "-----BEGIN PRIVATE KEY-----\n" + Base64.getEncoder().encodeToString(KEY)
            + "\n-----END PRIVATE KEY-----\n";
        Fuzzer.of("pem", input -> {
            final String text = Commands.text(input);
            return Pem.key(file, text, Pem.certificates(file, text).getFirst()) != null;
        }).refusal(IllegalArgumentException.class, file.toString()).words("EC ", "RSA ", "=", "AAAA", "////")
            .allocates(1 << 20, 128).run(List.of(Commands.bytes(sample)), 150);
    }
}
