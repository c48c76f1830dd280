package io.balsa.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs each test on a thread of its own, so that the build's time limit also ends a test that ignores interrupts.
 * JUnit's {@code @Timeout} offers this only with a limit that is fixed in the source.
 */
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(OwnThread.Interceptor.class)
public @interface OwnThread {
    /** Starts the test's thread, and waits for its end or for the interrupt of the time limit. */
    final class Interceptor implements InvocationInterceptor {
        @Override
        public void interceptBeforeAllMethod(Invocation<Void> setUp, ReflectiveInvocationContext<Method> method,
                                             ExtensionContext context)
            throws Throwable {
            run(setUp);
        }

        @Override
        public void interceptTestMethod(Invocation<Void> test, ReflectiveInvocationContext<Method> method,
                                        ExtensionContext context)
            throws Throwable {
            run(test);
        }

        @Override
        public void interceptTestTemplateMethod(Invocation<Void> test, ReflectiveInvocationContext<Method> method,
                                                ExtensionContext context)
            throws Throwable {
            run(test);
        }

        static void run(Invocation<Void> test) throws Throwable {
            final AtomicReference<Throwable> failure = new AtomicReference<>();
            final Thread thread = Thread.ofPlatform().name("test").start(() -> {
                try {
                    test.proceed();
                } catch (Throwable e) {
                    failure.set(e);
                }
            });
            try {
                thread.join();
            } catch (InterruptedException timeLimit) {
                // The report then shows where the test hangs.
                timeLimit.setStackTrace(thread.getStackTrace());
                thread.interrupt();
                throw timeLimit;
            }
            if (failure.get() != null) {
                throw failure.get();
            }
        }
    }
}
