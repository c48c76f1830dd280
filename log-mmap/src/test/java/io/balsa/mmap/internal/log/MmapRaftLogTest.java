package io.balsa.mmap.internal.log;

import java.nio.file.Path;

import io.balsa.mmap.Form;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The memory-mapped log keeps the contract of a log in each of its forms. */
@ParameterizedClass
@MethodSource("io.balsa.mmap.Form#withAndWithoutPools")
@Tag("system")
class MmapRaftLogTest extends MmapLogContract {
    MmapRaftLogTest(Form form, boolean isPooled, @TempDir Path temp) {
        super(form, isPooled, temp);
    }
}
