package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpHeaders;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Admits the callers that send the ledger's password as a bearer token. A ledger without a password starts on loopback
 * only. The actuator has its own handlers, so probes and metrics stay open.
 */
@Component
final class Login implements WebMvcConfigurer, HandlerInterceptor {
    /** Is empty if there is no password. */
    private final String password;

    Login(@Value("${ledger.password-file:}") String file, @Value("${server.address:0.0.0.0}") String host)
        throws IOException {
        password = file.isEmpty() ? "" : Files.readString(Path.of(file)).strip();
        if (!file.isEmpty() && password.isEmpty()) {
            throw new IllegalArgumentException("ledger.password-file " + file + " is empty; write a password into it");
        }
        if (password.isEmpty() && (host.isEmpty() || !InetAddress.getByName(host).isLoopbackAddress())) {
            throw new IllegalArgumentException("server.address '" + host + "' is beyond loopback, so every host that"
                + " reaches it could book; name a file with a password in ledger.password-file");
        }
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        if (!password.isEmpty()) {
            registry.addInterceptor(this);
        }
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        final String given = String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION));
        if (MessageDigest.isEqual(given.getBytes(UTF_8), ("Bearer " + password).getBytes(UTF_8))) {
            return true;
        }
        response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
        response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
        return false;
    }
}
